# `promtool test rules` for docs/prometheus/rules.yml. A sample is 5 s long.
rule_files: [../../../../docs/prometheus/rules.yml]
evaluation_interval: 5s

tests:
  - name: a node is down only if no gateway reaches it, and bookings go on
    interval: 5s
    input_series:
      - { series: 'vcube_node_up{instance="a",node="0",address="u0"}', values: 0x10 }
      - { series: 'vcube_node_up{instance="b",node="0",address="u0"}', values: 1 1 1 1 1 0x5 }
      - { series: 'vcube_node_quorum{instance="b",node="1",address="u1"}', values: 1x10 }
    alert_rule_test:
      - { eval_time: 20s, alertname: VCubeNodeDown }
      - eval_time: 35s
        alertname: VCubeNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, node: "0", address: u0 }
            exp_annotations: { summary: Node 0 (u0) is down. }
      - { eval_time: 50s, alertname: VCubeBookingsStopped }

  - name: bookings have stopped when no node has a quorum, but not during an election
    interval: 5s
    input_series:
      - { series: 'vcube_node_up{node="0"}', values: 1x10 }
      - { series: 'vcube_node_quorum{node="0"}', values: 1 0 1 1 0x6 }
    alert_rule_test:
      - { eval_time: 5s, alertname: VCubeBookingsStopped }
      - eval_time: 35s
        alertname: VCubeBookingsStopped
        exp_alerts: &stopped
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Bookings have stopped: the cluster has no majority." }

  - name: nodes that report no quorum are counted
    interval: 5s
    input_series:
      - { series: 'vcube_node_up{node="0"}', values: 0x10 }
      - { series: 'vcube_node_up{node="1"}', values: 1 1 1 1 1 0x5 }
      - { series: 'vcube_node_up{node="2"}', values: 1x10 }
    alert_rule_test:
      - { eval_time: 20s, alertname: VCubeBookingsStopped }
      - { eval_time: 40s, alertname: VCubeBookingsStopped, exp_alerts: *stopped }

  - name: a gateway is down, full, or has an old certificate
    interval: 5s
    input_series:
      - { series: 'up{job="vcube-web",instance="a"}', values: 0x10 }
      - { series: 'up{job="vcube-web",instance="b"}', values: 1 1 1 1 1 0x5 }
      - { series: 'vcube_refusals_total{instance="a"}', values: 7x10 }
      - { series: 'vcube_refusals_total{instance="b"}', values: 0+1x10 }
      - { series: 'vcube_certificate_expiry_timestamp_seconds{instance="a"}', values: 1200000x10 }
      - { series: 'vcube_certificate_expiry_timestamp_seconds{instance="b"}', values: 1300000x10 }
    alert_rule_test:
      - eval_time: 20s
        alertname: VCubeGatewayDown
        exp_alerts:
          - exp_labels: { severity: warning, job: vcube-web, instance: a }
            exp_annotations: { summary: The gateway a is down. }
      - { eval_time: 20s, alertname: VCubeAllGatewaysDown }
      - eval_time: 40s
        alertname: VCubeAllGatewaysDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Bookings have stopped: no gateway answers." }
      - eval_time: 20s
        alertname: VCubeGatewayFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: The gateway b refuses visitors. }
      - eval_time: 20s
        alertname: VCubeCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: The certificate of a has less than 14 days left. }

  - name: a gateway lives and reaches no node, or not all that others reach
    interval: 5s
    input_series:
      - { series: 'vcube_gateway_ready{instance="a"}', values: 0x20 }
      - { series: 'vcube_gateway_ready{instance="b"}', values: 1 0 1x18 }
      - { series: 'vcube_gateway_ready{instance="c"}', values: 1x20 }
      - { series: 'vcube_node_up{instance="a",node="0"}', values: 0x20 }
      - { series: 'vcube_node_up{instance="b",node="0"}', values: 1x20 }
      - { series: 'vcube_node_up{instance="c",node="0"}', values: 0x20 }
      - { series: 'vcube_node_up{instance="c",node="1"}', values: 0x20 }
    alert_rule_test:
      - { eval_time: 5s, alertname: VCubeGatewayNotReady }
      - eval_time: 20s
        alertname: VCubeGatewayNotReady
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The gateway a reaches no node that can serve: its /readyz says why." }
      - eval_time: 40s
        alertname: VCubeGatewayMissesNode
        exp_alerts:
          - exp_labels: { severity: warning, instance: c, node: "0" }
            exp_annotations: { summary: "The gateway c does not reach node 0, which others reach." }

  - name: a certificate has expired
    interval: 5s
    input_series:
      - { series: 'vcube_certificate_expiry_timestamp_seconds{instance="a"}', values: 30x10 }
    alert_rule_test:
      - { eval_time: 20s, alertname: VCubeCertificateExpired }
      - eval_time: 40s
        alertname: VCubeCertificateExpired
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "The certificate of a has expired: browsers refuse this gateway." }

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

  - name: a dead member that no gateway lists is reported, and one that some gateway lists is not
    interval: 5s
    input_series:
      - { series: 'vcube_unlisted_members_down{instance="a"}', values: 2x10 }
      - { series: 'vcube_unlisted_members_down{instance="b"}', values: 0 0 0 0 0 2x5 }
    alert_rule_test:
      - { eval_time: 20s, alertname: VCubeUnlistedMemberDown }
      - eval_time: 35s
        alertname: VCubeUnlistedMemberDown
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Members of the cluster that no gateway lists are down: 2. The log of a gateway has their ids."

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
            exp_annotations: { summary: "The gateway a reaches no node: its /readyz says why." }
      - eval_time: 40s
        alertname: VCubeGatewayMissesNode
        exp_alerts:
          - exp_labels: { severity: warning, node: "0" }
            exp_annotations: { summary: "Node 0 is up, but these gateways do not reach it: a c." }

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

  - name: a node is unstable, cut off, or fails its calls although it is in maintenance
    interval: 5s
    input_series:
      - { series: 'vcube_node_interruptions_total{node="0",address="u0"}', values: 0+1x80 }
      - { series: 'vcube_node_quorum{node="1",address="u1"}', values: 0x80 }
      - { series: 'vcube_node_quorum{node="2",address="u2"}', values: 1x80 }
      - { series: 'vcube_node_maintenance{node="2",address="u2"}', values: 1x80 }
      - { series: 'vcube_node_up{node="2",address="u2"}', values: 1x80 }
      - { series: 'vcube_calls_total{node="2",address="u2",status="2xx"}', values: 0+1x80 }
      - { series: 'vcube_calls_total{node="2",address="u2",status="5xx"}', values: 0+2x80 }
      - { series: 'vcube_node_up{node="3",address="u3"}', values: 1x80 }
      - { series: 'vcube_calls_total{node="3",address="u3",status="2xx"}', values: 0+2x80 }
      - { series: 'vcube_calls_total{node="3",address="u3",status="5xx"}', values: 0+1x80 }
    alert_rule_test:
      - eval_time: 1m
        alertname: VCubeNodeUnstable
        exp_alerts:
          - exp_labels: { severity: warning, node: "0", address: u0 }
            exp_annotations: { summary: "Node 0 (u0) fails again and again: it crashes, hangs or loses its network." }
      - eval_time: 1m
        alertname: VCubeNodeCutOff
        exp_alerts:
          - exp_labels: { severity: warning, node: "1", address: u1 }
            exp_annotations: { summary: "Node 1 (u1) is up, but cut off from the majority." }
      - eval_time: 4m
        alertname: VCubeNodeFailsCalls
        exp_alerts:
          - exp_labels: { severity: warning, node: "2", address: u2 }
            exp_annotations: { summary: "Node 2 (u2) passes its checks, but fails most calls." }

  - name: gateways disagree, one reaches only itself, and Prometheus has no target
    interval: 5s
    input_series:
      - { series: 'vcube_sibling_same_nodes{instance="a",gateway="https://b"}', values: 0x30 }
      - { series: 'vcube_sibling_same_nodes{instance="b",gateway="https://a"}', values: 0x30 }
      - { series: 'vcube_sibling_up{instance="a",gateway="https://c"}', values: 0x30 }
      - { series: 'vcube_sibling_up{instance="b",gateway="https://c"}', values: 0x30 }
      - { series: 'vcube_sibling_up{instance="c",gateway="https://c"}', values: 1x30 }
      - { series: 'vcube_sibling_up{instance="a",gateway="https://a"}', values: 0x30 }
      - { series: 'vcube_sibling_up{instance="b",gateway="https://a"}', values: 1x30 }
      - { series: 'vcube_sibling_up{instance="c",gateway="https://a"}', values: 1x30 }
    alert_rule_test:
      - eval_time: 70s
        alertname: VCubeGatewaysDisagree
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The gateways list different nodes, or in different orders: their logs say which." }
      - eval_time: 70s
        alertname: VCubeGatewayUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, gateway: "https://c" }
            exp_annotations: { summary: "The gateways do not reach https://c: their logs say why." }
      - eval_time: 130s
        alertname: VCubeNotWatched
        exp_alerts:
          - exp_labels: { severity: warning, job: vcube-web }
            exp_annotations: { summary: "Prometheus has no target in the job vcube-web, so no other alert can fire." }

  - name: alerts go on while the only gateway restarts, and follow its monitor
    interval: 5s
    input_series:
      - { series: 'vcube_node_up{node="0",address="u0"}', values: 0x5 stale _ 0x5 }
      - { series: 'vcube_node_up{node="1",address="u1"}', values: 1x5 stale _ 1x5 }
      - { series: 'vcube_node_quorum{node="1",address="u1"}', values: 1x5 stale _ 1x5 }
      - { series: vcube_bookings_stopped, values: 1x5 stale _ 1x5 }
    alert_rule_test:
      - eval_time: 40s
        alertname: VCubeNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, node: "0", address: u0 }
            exp_annotations: { summary: Node 0 (u0) is down. }
      - { eval_time: 40s, alertname: VCubeBookingsStopped, exp_alerts: *stopped }

  - name: failing bookings are reported once, whichever gateway sees them
    interval: 5s
    input_series:
      - { series: 'vcube_bookings_failing{instance="a"}', values: 0 0 1 }
      - { series: 'vcube_bookings_failing{instance="b"}', values: 0 0 0 }
    alert_rule_test:
      - { eval_time: 5s, alertname: VCubeBookingsFailing }
      - eval_time: 10s
        alertname: VCubeBookingsFailing
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Bookings are failing, although the nodes pass their checks." }

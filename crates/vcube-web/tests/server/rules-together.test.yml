# `promtool test rules` for docs/prometheus/rules.yml: all that fires for one cause. rules.test.yml has the texts.
rule_files: [../../../../docs/prometheus/rules.yml]
evaluation_interval: 5s

tests:
  - name: a node that crashes every 10 s is one alert, and is down once it stays away
    interval: 5s
    input_series:
      - &watched { series: 'up{job="vcube-web",instance="a"}', values: 1x3000 }
      - &majority { series: 'vcube_node_quorum{instance="a",node="2"}', values: 1x3000 }
      - { series: 'vcube_node_up{instance="a",node="0"}', values: 1x24 0x30 }
      - { series: 'vcube_node_up{instance="b",node="0"}', values: 1x24 0x30 }
      - { series: 'vcube_node_interruptions_total{instance="a",node="0"}', values: 0 0 1 1 2 2 3 3 4 4 5 5 6 6 7 7 8 8 9 9 10 10 11x32 }
      - { series: 'vcube_node_interruptions_total{instance="b",node="0"}', values: 0 0 1 1 2 2 3 3 4 4 5 5 6 6 7 7 8 8 9 9 10 10 11x32 }
    promql_expr_test:
      - { eval_time: 25s, expr: &firing 'count by (alertname, node) (ALERTS{alertstate="firing"})' }
      - { eval_time: 40s, expr: *firing, exp_samples: &unstable [{ labels: '{alertname="VCubeNodeUnstable",node="0"}', value: 1 }] }
      - { eval_time: 150s, expr: *firing, exp_samples: *unstable }
      - { eval_time: 200s, expr: *firing, exp_samples: &down [{ labels: '{alertname="VCubeNodeDown",node="0"}', value: 1 }] }

  - name: a machine that is cut off from the two others is one alert
    interval: 5s
    input_series:
      - *watched
      - &ready_a { series: 'vcube_gateway_ready{instance="a"}', values: 1x200 }
      - &ready_b { series: 'vcube_gateway_ready{instance="b"}', values: 1x200 }
      - &a0 { series: 'vcube_node_up{instance="a",node="0"}', values: 1x200 }
      - &a1 { series: 'vcube_node_up{instance="a",node="1"}', values: 0x200 }
      - &a2 { series: 'vcube_node_up{instance="a",node="2"}', values: 0x200 }
      - &b0 { series: 'vcube_node_up{instance="b",node="0"}', values: 0x200 }
      - &b1 { series: 'vcube_node_up{instance="b",node="1"}', values: 1x200 }
      - &b2 { series: 'vcube_node_up{instance="b",node="2"}', values: 1x200 }
      - &alone { series: 'vcube_node_quorum{instance="a",node="0"}', values: 0x200 }
      - &others { series: 'vcube_node_quorum{instance="b",node="1"}', values: 1x200 }
    promql_expr_test:
      - { eval_time: 20s, expr: *firing }
      - { eval_time: 9m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeNodeCutOff",node="0"}', value: 1 }] }

  - name: maintenance of its node does not hide that a gateway misses the others
    interval: 5s
    input_series:
      - *watched
      - *ready_a
      - *ready_b
      - *a0
      - *a1
      - *a2
      - *b0
      - *b1
      - *b2
      - *alone
      - *others
      - &maintenance { series: 'vcube_node_maintenance{instance="a",node="0"}', values: 1x200 }
    promql_expr_test:
      - eval_time: 1m
        expr: *firing
        exp_samples:
          - { labels: '{alertname="VCubeGatewayMissesNode",node="1"}', value: 1 }
          - { labels: '{alertname="VCubeGatewayMissesNode",node="2"}', value: 1 }

  - name: a node in maintenance is not missed, but counts when another fails
    interval: 5s
    input_series:
      - *watched
      - *maintenance
      - { series: 'vcube_node_up{instance="a",node="0"}', values: 0x40 }
      - { series: 'vcube_node_up{instance="a",node="1"}', values: 1x20 0x20 }
      - { series: 'vcube_node_up{instance="a",node="2"}', values: 1x40 }
    promql_expr_test:
      - { eval_time: 100s, expr: *firing }
      - eval_time: 2m
        expr: *firing
        exp_samples:
          - { labels: '{alertname="VCubeBookingsStopped"}', value: 1 }
          - { labels: '{alertname="VCubeNodeDown",node="1"}', value: 1 }

  - name: a node that stays away after its maintenance is down, whatever a gateway without nodes remembers
    interval: 5s
    input_series:
      - *watched
      - *majority
      - *ready_a
      - { series: 'vcube_gateway_ready{instance="b"}', values: 0x40 }
      - { series: 'vcube_node_up{instance="a",node="0"}', values: 0x40 }
      - { series: 'vcube_node_maintenance{instance="a",node="0"}', values: 1x10 0x30 }
      - { series: 'vcube_node_maintenance{instance="b",node="0"}', values: 1x40 }
    promql_expr_test:
      - eval_time: 65s
        expr: *firing
        exp_samples:
          - { labels: '{alertname="VCubeGatewayNotReady"}', value: 1 }
          - { labels: '{alertname="VCubeNodeDown",node="0"}', value: 1 }

  - name: maintenance is forgotten after four hours, although the gateway has restarted
    interval: 5s
    input_series:
      - *watched
      - { series: 'vcube_node_maintenance{instance="a",node="0"}', values: 1x1000 stale _x5 1x2000 }
    promql_expr_test:
      - { eval_time: 3h59m, expr: *firing }
      - { eval_time: 4h1m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeMaintenanceForgotten",node="0"}', value: 1 }] }

  - name: without a majority, neither the gateways nor the last node are blamed
    interval: 5s
    input_series:
      - *watched
      - *alone
      - { series: 'vcube_gateway_ready{instance="a"}', values: 0x40 }
      - { series: 'vcube_gateway_ready{instance="b"}', values: 0x40 }
    promql_expr_test:
      - { eval_time: 2m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeBookingsStopped"}', value: 1 }] }

  - name: a gateway that all miss is one alert, and so is the loss of all
    interval: 5s
    input_series:
      - { series: 'up{job="vcube-web",instance="a"}', values: 1x30 0x10 }
      - { series: 'up{job="vcube-web",instance="b"}', values: 1x30 0x10 }
      - { series: 'up{job="vcube-web",instance="c"}', values: 0x40 }
      - { series: 'vcube_sibling_up{instance="a",gateway="https://c"}', values: 0x30 stale }
      - { series: 'vcube_sibling_up{instance="b",gateway="https://c"}', values: 0x30 stale }
    promql_expr_test:
      - { eval_time: 2m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeGatewayDown"}', value: 1 }] }
      - { eval_time: 3m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeAllGatewaysDown"}', value: 1 }] }

  - name: an expired certificate is one alert
    interval: 5s
    input_series:
      - *watched
      - { series: 'vcube_certificate_expiry_timestamp_seconds{instance="a"}', values: 10x40 }
      - { series: 'vcube_sibling_up{instance="b",gateway="https://a"}', values: 1 1 0x38 }
    promql_expr_test:
      - { eval_time: 2m, expr: *firing, exp_samples: [{ labels: '{alertname="VCubeCertificateExpired"}', value: 1 }] }

  - name: the calls that fail at a node that is down are no second alert
    interval: 5s
    input_series:
      - *watched
      - *majority
      - { series: 'vcube_node_up{instance="a",node="0"}', values: 0x100 }
      - { series: 'vcube_calls_total{instance="a",node="0",status="5xx"}', values: 0+5x100 }
    promql_expr_test:
      - { eval_time: 6m, expr: *firing, exp_samples: *down }

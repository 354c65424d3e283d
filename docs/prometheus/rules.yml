# Alerts for the metrics of vcube-web. Every gateway checks every node, and one that reaches a node is believed.
groups:
  - name: vcube
    rules:
      - alert: VCubeNodeDown
        expr: max by (node, address) (vcube_node_up) == 0
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) is down."

      # Where no node reports whether it has a quorum, a majority of the nodes has to be up.
      - alert: VCubeBookingsStopped
        expr: (max(vcube_node_quorum) or (avg(max by (node, address) (vcube_node_up)) > bool 0.5)) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Bookings have stopped: the cluster has no majority."

      - alert: VCubeGatewayDown
        expr: up{job="vcube-web"} == 0
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} is down."

      - alert: VCubeAllGatewaysDown
        expr: max(up{job="vcube-web"}) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Bookings have stopped: no gateway answers."

      - alert: VCubeGatewayNotReady
        expr: vcube_gateway_ready == 0
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} reaches no node that can serve: its /readyz says why."

      - alert: VCubeGatewayMissesNode
        expr: vcube_node_up == 0 and on (node) vcube_node_up == 1 and on (instance) vcube_gateway_ready == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} does not reach node {{ $labels.node }}, which others reach."

      - alert: VCubeGatewayFull
        expr: increase(vcube_refusals_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} refuses visitors."

      - alert: VCubeCertificateExpires
        expr: vcube_certificate_expiry_timestamp_seconds - time() < 14 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} has less than 14 days left."

      - alert: VCubeCertificateExpired
        expr: vcube_certificate_expiry_timestamp_seconds < time()
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} has expired: browsers refuse this gateway."

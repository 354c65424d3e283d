# Alerts for the metrics of vcube-web. "What the alerts mean" in docs/operations.md has the first step for each one.
# Every gateway checks every node, and a node counts as up if at least one gateway reaches it.
# `critical` means that travellers are affected, so those alerts fire even while a node is out of service.
# An alert is held back while another one names its cause.
groups:
  - name: vcube
    rules:
      # While no gateway has a result for the nodes, as during a restart of the only one, the last values of the past 2 min
      # are used, so that an alert does not end and fire again.
      - record: vcube:node_up
        expr: >-
          max by (node, address) (vcube_node_up)
          or max by (node, address) (last_over_time(vcube_node_up[2m]))
            unless on () (count(vcube_node_up) unless count(vcube_node_up) < count(vcube_node_maintenance))

      - record: vcube:node_quorum
        expr: max by (node, address) (vcube_node_quorum)

      # An older gateway has no metric vcube_bookings_stopped. Bookings then count as possible if a node has a quorum or, if no
      # node reports its quorum, if more than half of the nodes are up.
      - record: vcube:bookings_possible
        expr: >-
          1 - (min(vcube_bookings_stopped) or min(last_over_time(vcube_bookings_stopped[2m])))
          or max(vcube:node_quorum) or (avg(vcube:node_up) > bool 0.5)

      # A gateway that reaches no node may not know which nodes are out of service, so it is ignored. If no other gateway
      # reports, as during a restart, the last values of the past 5 min are used.
      - record: vcube:node_maintenance
        expr: >-
          max by (node, address) (vcube_node_maintenance unless on (instance) vcube_gateway_ready == 0)
          or max by (node, address) (last_over_time(vcube_node_maintenance[5m]))

      # The next two rules have a sample only for a node that is affected.
      - record: vcube:node_unstable
        expr: >-
          max by (node, address) (round(increase(vcube_node_interruptions_total[10m]))) >= 3
          unless max_over_time(vcube:node_up[1m]) == 0
          unless vcube:node_maintenance == 1

      - record: vcube:node_cut_off
        expr: vcube:node_quorum == 0 and on () vcube:bookings_possible == 1 unless vcube:node_maintenance == 1

      # Bookings

      - alert: VCubeBookingsStopped
        expr: vcube:bookings_possible == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Bookings have stopped: the cluster has no majority."

      - alert: VCubeBookingsFailing
        expr: max(max_over_time(vcube_bookings_failing[30s])) == 1 unless vcube:bookings_possible == 0
        labels: { severity: critical }
        annotations:
          summary: "Bookings are failing, although the nodes pass their checks."

      - alert: VCubeAllGatewaysDown
        expr: max(up{job="vcube-web"}) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Bookings have stopped: no gateway answers."

      # Nodes

      - alert: VCubeNodeDown
        expr: vcube:node_up == 0 unless vcube:node_maintenance == 1 unless vcube:node_unstable
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) is down."

      - alert: VCubeUnlistedMemberDown
        expr: min(vcube_unlisted_members_down) > 0
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "Members of the cluster that no gateway lists are down: {{ $value }}. The log of a gateway has their ids."

      - alert: VCubeNodeUnstable
        expr: vcube:node_unstable
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) fails again and again: it crashes, hangs or loses its network."

      - alert: VCubeNodeCutOff
        expr: vcube:node_cut_off unless vcube:node_unstable
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) is up, but cut off from the majority."

      - alert: VCubeNodeLagging
        expr: max by (node, address) (vcube_node_problem{problem="lagging"})
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) is lagging behind."

      # This fires only while the node passes its health checks. Otherwise another alert names the cause.
      - alert: VCubeNodeFailsCalls
        expr: >-
          sum by (node, address) (
            rate(vcube_calls_total{status="5xx"}[2m])
            and ignoring (status) min_over_time(vcube_node_up[2m]) == 1
            unless ignoring (status) min_over_time(vcube_node_quorum[2m]) == 0
          ) / sum by (node, address) (rate(vcube_calls_total[2m])) > 0.5
          and on () min_over_time(vcube:bookings_possible[2m]) == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) passes its checks, but fails most calls."

      - alert: VCubeMaintenanceForgotten
        expr: vcube:node_maintenance == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.address }}) has been in maintenance for more than 4 hours."

      # Gateways

      - alert: VCubeGatewayDown
        expr: up{job="vcube-web"} == 0 and on () max(up{job="vcube-web"}) == 1
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} is down."

      # The gateway runs, but its DNS name, its public port or its certificate is wrong.
      - alert: VCubeGatewayUnreachable
        expr: >-
          avg by (gateway) (vcube_sibling_up) <= 0.5
          unless on () count(avg by (gateway) (vcube_sibling_up) <= 0.5)
            <= count(up{job="vcube-web"} == 0 or vcube_certificate_expiry_timestamp_seconds < time())
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The gateways do not reach {{ $labels.gateway }}: their logs say why."

      - alert: VCubeGatewayNotReady
        expr: vcube_gateway_ready == 0 and on () max(vcube_gateway_ready) == 1
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} reaches no node: its /readyz says why."

      # When a whole machine is cut off, its gateway loses the other nodes and the other gateways lose its node. This alert
      # leaves that case to VCubeNodeCutOff, which reports it once.
      - alert: VCubeGatewayMissesNode
        expr: >-
          count by (node, address) (
            vcube_node_up == 0 and on (instance) vcube_gateway_ready == 1
            unless on (instance) (
              vcube_node_up == 1 and on (node, address) vcube:node_cut_off unless on (instance) vcube_node_quorum == 1
            )
          )
          and vcube:node_up == 1 unless vcube:node_cut_off unless vcube:node_maintenance == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.node }} is up, but these gateways do not reach it:
            {{- range printf "vcube_node_up{node=%q} == 0" $labels.node | query | sortByLabel "instance" }} {{ .Labels.instance }}{{ end }}.

      - alert: VCubeGatewaysDisagree
        expr: min(vcube_sibling_same_nodes) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The gateways list different nodes, or in different orders: their logs say which."

      - alert: VCubeGatewayFull
        expr: increase(vcube_refusals_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} refuses visitors."

      - alert: VCubeRecordNotSaved
        expr: vcube_record_saved == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} cannot save its record: its log says why."

      - alert: VCubeCertificateExpires
        expr: vcube_certificate_expiry_timestamp_seconds - time() < 14 * 24 * 3600 >= 0
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} has less than 14 days left."

      - alert: VCubeCertificateExpired
        expr: vcube_certificate_expiry_timestamp_seconds < time()
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} has expired: browsers refuse this gateway."

      - alert: VCubeNotWatched
        expr: absent(up{job="vcube-web"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus has no target in the job vcube-web, so no other alert can fire."

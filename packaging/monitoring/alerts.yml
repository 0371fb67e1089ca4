# SPDX-License-Identifier: Apache-2.0
#
# Prometheus alert rules for Warren. WarrenAgentDown expects the scrape job to be named "warren",
# and ignores targets with the label ephemeral="true".
groups:
  - name: warren
    rules:
      - alert: WarrenAgentDown
        expr: up{job="warren", ephemeral!="true"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}. Run `systemctl status warren` there."

      - alert: WarrenNotJoined
        expr: warren_joined == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not in a cluster. Run `warren status` there."

      - alert: WarrenNodeIsolated
        expr: warren_members{state="dead"} > 0 and ignoring (state) warren_members{state="alive"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches no other node. Run `warren doctor` there."

      # Every node reports a failed peer, so the next two rules alert for the whole cluster.
      - alert: WarrenMembersDead
        expr: max by (cluster) (warren_members{state="dead"} * on (job, instance) group_left (cluster) warren_node_info) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Cluster {{ $labels.cluster }} has dead members. Run `warren peers`."

      - alert: WarrenPeerProblem
        expr: max by (cluster, code) (warren_problems{code=~"peer-agent-down|peer-unreachable"} * on (job, instance) group_left (cluster) warren_node_info) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Nodes of cluster {{ $labels.cluster }} report {{ $labels.code }}. Run `warren web` to see which."

      - alert: WarrenNameConflict
        expr: warren_problems{code=~"name-shared|name-withheld"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}. Run `warren status` there, and `warren promote CONTAINER` on the node with the right data."

      - alert: WarrenProblem
        expr: warren_problems{code!~"peer-agent-down|peer-unreachable", code!~"name-shared|name-withheld", code!~"addresses-low|discovery-mount|discovery-stale|duplicate-name|evicted-node-running|filter-forces-relay|firewall-forces-relay|invitation-ended|join-failed|join-running|key-rotation-overdue|migration-pending|name-hidden|outdated-process|password-readable|process-frozen|relay-port-closed|second-cluster|secret-file-valid|setting-ambiguous|share-empty|slow-path|trust-mismatch|unknown-label|wg-blocked"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}. Run `warren status` there for the remedy."

      - alert: WarrenAdvisory
        expr: warren_problems{code=~"addresses-low|discovery-mount|discovery-stale|duplicate-name|evicted-node-running|filter-forces-relay|firewall-forces-relay|invitation-ended|join-failed|join-running|key-rotation-overdue|migration-pending|name-hidden|outdated-process|password-readable|process-frozen|relay-port-closed|second-cluster|secret-file-valid|setting-ambiguous|share-empty|slow-path|trust-mismatch|unknown-label|wg-blocked", code!="addresses-low", code!="invitation-ended"} > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}. Run `warren status` there for the remedy."

      - alert: WarrenAddressesLow
        expr: max by (cluster) (warren_network_addresses_claimed / warren_network_addresses * on (job, instance) group_left (cluster) warren_node_info) > 0.9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Nodes of cluster {{ $labels.cluster }} have claimed {{ $value | humanizePercentage }} of its addresses."

      # Every node reports a full network.
      - alert: WarrenNetworkFull
        expr: max by (cluster) (warren_problems{code="addresses-low"} * on (job, instance) group_left (cluster) warren_node_info) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "A network of cluster {{ $labels.cluster }} is nearly full. Run `warren status` to see which."

      # Only for invitations that are a day old, because short-lived ones are not in a launch template.
      - alert: WarrenInvitationEnding
        expr: >-
          (
            warren_invitation_expiry_seconds - time() < 7 * 86400
            or warren_invitation_remaining_uses / warren_invitation_uses <= 0.1
            or (warren_invitation_remaining_uses == 1 and warren_invitation_uses > 1)
          ) and max_over_time(warren_invitation_uses[1h] offset 1d)
        labels:
          severity: warning
        annotations:
          summary: "Invitation {{ $labels.id }} of {{ $labels.instance }} expires within a week, or is nearly used up."

      - alert: WarrenInvitationRefused
        expr: warren_problems{code="invitation-ended"} > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses hosts whose invitation has ended. Run `warren status` there."

      - alert: WarrenTunnelDrops
        expr: rate(warren_tunnel_dropped_packets_total[5m]) > 100
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The tunnel of {{ $labels.instance }} drops {{ $value | humanize }} packets per second ({{ $labels.reason }})."

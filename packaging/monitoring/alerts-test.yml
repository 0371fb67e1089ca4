# SPDX-License-Identifier: Apache-2.0
#
# Run with `promtool test rules alerts-test.yml`. Older versions of promtool have no default `interval`.
rule_files: [alerts.yml]
tests:
  - name: a restart and other jobs do not alert
    interval: 1m
    input_series:
      - {series: 'up{job="warren", instance="a"}', values: 0x5}
      - {series: 'up{job="warren", instance="b"}', values: 1 1 0 1}
      - {series: 'up{job="warren", instance="c", ephemeral="true"}', values: 0x5}
      - {series: 'up{job="other", instance="a"}', values: 0x5}
    alert_rule_test:
      - {alertname: WarrenAgentDown, eval_time: 1m, exp_alerts: []}
      - alertname: WarrenAgentDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: warren, instance: a}
            exp_annotations:
              summary: Prometheus cannot scrape a. Run `systemctl status warren` there.

  - name: a node has time to join
    interval: 1m
    input_series:
      - {series: 'warren_joined{instance="a"}', values: 0x20}
      - {series: 'warren_joined{instance="b"}', values: 0x10 1x10}
    alert_rule_test:
      - {alertname: WarrenNotJoined, eval_time: 14m, exp_alerts: []}
      - alertname: WarrenNotJoined
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a is not in a cluster. Run `warren status` there.

  - name: a single-node cluster and a node with a live peer are not isolated
    interval: 1m
    input_series:
      - {series: 'warren_members{instance="a", state="alive"}', values: 1x5}
      - {series: 'warren_members{instance="a", state="dead"}', values: 2x5}
      - {series: 'warren_members{instance="b", state="alive"}', values: 2x5}
      - {series: 'warren_members{instance="b", state="dead"}', values: 1x5}
      - {series: 'warren_members{instance="c", state="alive"}', values: 1x5}
      - {series: 'warren_members{instance="c", state="dead"}', values: 0x5}
    alert_rule_test:
      - {alertname: WarrenNodeIsolated, eval_time: 1m, exp_alerts: []}
      - alertname: WarrenNodeIsolated
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, state: dead}
            exp_annotations:
              summary: a reaches no other node. Run `warren doctor` there.

  - name: a dead member alerts once, and one that left does not
    interval: 1m
    input_series:
      - {series: 'warren_node_info{instance="a", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="b", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="c", cluster="two"}', values: 1x30}
      - {series: 'warren_members{instance="a", state="dead"}', values: 1x10}
      - {series: 'warren_members{instance="b", state="dead"}', values: 1x10}
      - {series: 'warren_members{instance="c", state="dead"}', values: 0x10}
      - {series: 'warren_members{instance="c", state="left"}', values: 1x10}
    alert_rule_test:
      - {alertname: WarrenMembersDead, eval_time: 4m, exp_alerts: []}
      - alertname: WarrenMembersDead
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one}
            exp_annotations:
              summary: Cluster one has dead members. Run `warren peers`.

  - name: an unreachable peer alerts once
    interval: 1m
    input_series:
      - {series: 'warren_node_info{instance="a", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="b", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="c", cluster="two"}', values: 1x30}
      - {series: 'warren_problems{instance="a", code="peer-unreachable"}', values: 1x10}
      - {series: 'warren_problems{instance="b", code="peer-unreachable"}', values: 1x10}
      - {series: 'warren_problems{instance="c", code="peer-unreachable"}', values: 0x10}
      - {series: 'warren_problems{instance="c", code="udp-blocked"}', values: 1x10}
    alert_rule_test:
      - {alertname: WarrenPeerProblem, eval_time: 4m, exp_alerts: []}
      - alertname: WarrenPeerProblem
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, code: peer-unreachable}
            exp_annotations:
              summary: Nodes of cluster one report peer-unreachable. Run `warren web` to see which.

  - name: a withheld name has its own alert
    interval: 1m
    input_series:
      - {series: 'warren_problems{instance="a", code="name-withheld"}', values: 1x10}
    alert_rule_test:
      - alertname: WarrenNameConflict
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, code: name-withheld}
            exp_annotations:
              summary: a reports name-withheld. Run `warren status` there, and `warren promote CONTAINER` on the node with the right data.
      - {alertname: WarrenProblem, eval_time: 10m, exp_alerts: []}

  - name: problems that have their own rule do not alert twice
    interval: 1m
    input_series:
      - {series: 'warren_problems{instance="a", code="udp-blocked"}', values: 1x10}
      - {series: 'warren_problems{instance="a", code="peer-unreachable"}', values: 1x10}
      - {series: 'warren_problems{instance="a", code="duplicate-name"}', values: 1x10}
      - {series: 'warren_problems{instance="b", code="udp-blocked"}', values: 0x10}
    alert_rule_test:
      - {alertname: WarrenProblem, eval_time: 4m, exp_alerts: []}
      - alertname: WarrenProblem
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, code: udp-blocked}
            exp_annotations:
              summary: a reports udp-blocked. Run `warren status` there for the remedy.

  - name: an advisory waits an hour
    interval: 1m
    input_series:
      - {series: 'warren_problems{instance="a", code="key-rotation-overdue"}', values: 1x60}
      - {series: 'warren_problems{instance="a", code="udp-blocked"}', values: 1x60}
    alert_rule_test:
      - {alertname: WarrenAdvisory, eval_time: 59m, exp_alerts: []}
      - alertname: WarrenAdvisory
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: info, instance: a, code: key-rotation-overdue}
            exp_annotations:
              summary: a reports key-rotation-overdue. Run `warren status` there for the remedy.

  - name: only a cluster above the threshold is short of addresses
    interval: 1m
    input_series:
      - {series: 'warren_node_info{instance="a", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="b", cluster="one"}', values: 1x30}
      - {series: 'warren_node_info{instance="c", cluster="two"}', values: 1x30}
      - {series: 'warren_network_addresses{instance="a"}', values: 1000x20}
      - {series: 'warren_network_addresses_claimed{instance="a"}', values: 950x20}
      - {series: 'warren_network_addresses{instance="b"}', values: 1000x20}
      - {series: 'warren_network_addresses_claimed{instance="b"}', values: 950x20}
      - {series: 'warren_network_addresses{instance="c"}', values: 1000x20}
      - {series: 'warren_network_addresses_claimed{instance="c"}', values: 900x20}
    alert_rule_test:
      - {alertname: WarrenAddressesLow, eval_time: 14m, exp_alerts: []}
      - alertname: WarrenAddressesLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one}
            exp_annotations:
              summary: Nodes of cluster one have claimed 95% of its addresses.

  - name: a full network alerts once for the cluster
    interval: 1m
    input_series:
      - {series: 'warren_node_info{instance="a", cluster="one"}', values: 1x60}
      - {series: 'warren_node_info{instance="b", cluster="one"}', values: 1x60}
      - {series: 'warren_problems{instance="a", code="addresses-low"}', values: 1x60}
      - {series: 'warren_problems{instance="b", code="addresses-low"}', values: 1x60}
    alert_rule_test:
      - {alertname: WarrenAdvisory, eval_time: 60m, exp_alerts: []}
      - alertname: WarrenNetworkFull
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: info, cluster: one}
            exp_annotations:
              summary: A network of cluster one is nearly full. Run `warren status` to see which.

  - name: only long-lived invitations alert before they end
    interval: 5m
    input_series:
      - {series: 'warren_invitation_expiry_seconds{instance="a", id="hour"}', values: 3600x12 stale}
      - {series: 'warren_invitation_uses{instance="a", id="hour"}', values: 1x12 stale}
      - {series: 'warren_invitation_uses{instance="a", id="soon"}', values: 1x300}
      - {series: 'warren_invitation_expiry_seconds{instance="a", id="soon"}', values: 500000x300}
      - {series: 'warren_invitation_expiry_seconds{instance="a", id="spent"}', values: 9000000x300}
      - {series: 'warren_invitation_uses{instance="a", id="spent"}', values: 1000x300}
      - {series: 'warren_invitation_remaining_uses{instance="a", id="spent"}', values: 900x287 50x10}
      - {series: 'warren_problems{instance="a", code="invitation-ended"}', values: 0 1 1}
    alert_rule_test:
      - {alertname: WarrenInvitationEnding, eval_time: 30m, exp_alerts: []}
      - alertname: WarrenInvitationEnding
        eval_time: 24h5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, id: soon}
            exp_annotations:
              summary: Invitation soon of a expires within a week, or is nearly used up.
          - exp_labels: {severity: warning, instance: a, id: spent}
            exp_annotations:
              summary: Invitation spent of a expires within a week, or is nearly used up.
      - {alertname: WarrenInvitationRefused, eval_time: 4m, exp_alerts: []}
      - alertname: WarrenInvitationRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, code: invitation-ended}
            exp_annotations:
              summary: a refuses hosts whose invitation has ended. Run `warren status` there.

  - name: a burst and a trickle of drops do not alert
    interval: 1m
    input_series:
      - {series: 'warren_tunnel_dropped_packets_total{instance="a", reason="replay"}', values: 0+60000x20}
      - {series: 'warren_tunnel_dropped_packets_total{instance="b", reason="replay"}', values: 0x12 900000x8}
      - {series: 'warren_tunnel_dropped_packets_total{instance="c", reason="replay"}', values: 0+60x20}
    alert_rule_test:
      - {alertname: WarrenTunnelDrops, eval_time: 15m, exp_alerts: []}
      - alertname: WarrenTunnelDrops
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, reason: replay}
            exp_annotations:
              summary: The tunnel of a drops 1k packets per second (replay).

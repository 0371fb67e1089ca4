# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario in which the second node has no UDP, and both use the kernel's WireGuard. Runs only inside the guest,
# after steps.sh.

scenario_websocket() {
    steps create_network install_package init_cluster become_entry_point join_without_udp upgrade_entry_point purge_package
}

become_entry_point() {
    echo 'websocket = 443' >>/etc/warren/agent.conf
    systemctl restart warren
    await runs_in_unit websocket
    await is_listening
    systemd-analyze security --threshold=35 warren-websocket@x.service | tail -n 1
}

is_listening() { ss -Hltn sport = 443 | has .; }

join_without_udp() {
    ip netns exec peer nft 'table inet office { chain outbound { type filter hook output priority 0; oifname lan udp dport > 0 drop; oifname lan tcp dport 51821 reject with tcp reset; }; }'
    ip netns add remote
    start_peer
    warren invite | peer join - --name two
    attach_remote
    await reaches_remote
    warren peers | has websocket
    warren status | has '^tunnel +kernel'
}

upgrade_entry_point() {
    under_ping 0 systemctl restart warren
    under_ping 100 install_and_await_websocket
    await is_healthy
}

install_and_await_websocket() {
    dpkg -i next.deb
    await runs_in_unit websocket
}

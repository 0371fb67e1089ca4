# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario with a laptop that runs wg-quick and the kernel's WireGuard. Runs only inside the guest, after steps.sh.

scenario_devices() {
    if [[ ! -e /srv/rebooted ]]; then
        steps create_network install_package init_cluster join_peer run_container create_laptop \
            connect_through_peer connect_through_unit upgrade_gateway reboot_guest
    else
        steps create_laptop reconnect_after_reboot purge_gateway
    fi
}

# Its NAT router has a link to each node, and neither node has a route to the laptop.
create_laptop() {
    ip netns add laptop
    ip netns add router
    link_router home laptop 192.168.1
    link_router one 1 198.51.100
    link_router two peer 203.0.113
    ip -n laptop route add default via 192.168.1.1
    ip netns exec router sysctl -qw net.ipv4.ip_forward=1
    ip netns exec router nft 'table ip nat { chain outbound { type nat hook postrouting priority 100; masquerade; }; }'
    install -D -m 644 /dev/null /etc/netns/laptop/resolv.conf
    install -D /dev/stdin /srv/laptop/resolvconf <<<$'#!/bin/sh\ncat >/etc/resolv.conf'
}

# link_router LINK NAMESPACE|1 SUBNET
link_router() {
    local netns=/run/netns/$2
    [[ $2 != 1 ]] || netns=/proc/1/ns/net
    ip -n router link add name "to-$1" up type veth peer name outside netns "$2"
    ip -n router address add "$3.1/24" dev "to-$1"
    nsenter --net="$netns" sh -ec "ip address add $3.2/24 dev outside; ip link set outside up"
}

laptop_up() {
    PATH=/srv/laptop:$PATH ip netns exec laptop wg-quick up /srv/laptop/office.conf
    ip -n laptop link show type wireguard | has office
    await laptop_reaches_web
}

laptop_reaches_web() { ip netns exec laptop ping -n -c 1 -W 2 web.warren.internal; }

# The gateway has no container, and the Docker container is on the other node.
connect_through_peer() {
    peer detach remote
    peer device add visitor --endpoint 203.0.113.2 >/srv/laptop/office.conf
    laptop_up
    ip -n laptop link delete office
}

connect_through_unit() {
    warren device add laptop --endpoint 198.51.100.2 >/srv/laptop/office.conf
    laptop_up
    echo 'tunnel = userspace' >>/etc/warren/agent.conf
    systemctl restart warren
    await gateway_runs_in_unit
    await laptop_reaches_web
    udevadm info --query=property /sys/class/net/wrdev | has -x NM_UNMANAGED=1
}

gateway_runs_in_unit() {
    [[ $(pgrep -f 'WireguardMain.* wrdev') == "$(systemctl show -P MainPID "warren-tunnel@gateway-$(</usr/lib/warren/build)")" ]]
}

upgrade_gateway() {
    dpkg -i next.deb
    await gateway_runs_in_unit
    await laptop_reaches_web
    await is_healthy
}

reconnect_after_reboot() {
    systemctl is-system-running --wait
    laptop_up
}

purge_gateway() {
    docker rm --force web
    attach_local
    start_peer
    purge_package
}

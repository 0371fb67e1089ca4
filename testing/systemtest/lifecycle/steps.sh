# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenarios of package-lifecycle. Runs only inside the guest, after helpers.sh.

scenario_fresh() {
    if [[ ! -e /srv/rebooted ]]; then
        steps create_network install_package init_cluster join_peer check_units break_agent run_container use_cni \
            upgrade_with_kernel_tunnel activate_by_socket run_network_managers reboot_guest
    else
        steps resume_after_reboot replace_userspace_tunnel remove_package reinstall_package purge_package
    fi
}

# wg0 stands for a VPN, so Warren uses wg1.
create_network() {
    cat >/srv/network <<'SCRIPT'
ip netns add peer
ip link add lan type veth peer name lan netns peer
ip address add 192.0.2.1/24 dev lan
ip link set lan up
ip -n peer address add 192.0.2.2/24 dev lan
ip -n peer link set lan up
ip -n peer link set lo up
ip link add wg0 type wireguard
SCRIPT
    cat >/etc/systemd/system/lan.service <<'UNIT'
[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -e /srv/network
[Install]
WantedBy=network-online.target
UNIT
    systemctl --quiet enable --now lan
    sysctls >/srv/sysctls
    { ip -4 rule && ip -6 rule; } >/srv/rules
}

# Stands for Debian's containernetworking-plugins.
install_cni_plugins() { install -D /bin/true /usr/lib/cni/bridge; }

# nerdctl uses the first directory that exists.
nerdctl_finds_bridge() {
    local directory
    for directory in /opt/cni/bin /usr/libexec/cni /usr/lib/cni; do
        [[ ! -e $directory ]] || break
    done
    setpriv --reuid nobody test -x "$directory/bridge"
}

install_package() {
    not command -v java
    install_cni_plugins
    start_networkd
    dpkg -i warren.deb
    nerdctl_finds_bridge
    sleep 2 # networkd reconfigures links asynchronously
    ip address show uplink | has 198.51.100.9
    stop_networkd
}

# The generator rewrites its file at every daemon-reload, as netplan before 1.2 does. The second address stands for one
# of keepalived, which networkd drops if it reconfigures the link.
start_networkd() {
    install -D /dev/stdin /run/systemd/system-generators/uplink <<'SCRIPT'
#!/bin/sh
mkdir -p /run/systemd/network
printf '[Match]\nName=uplink\n[Network]\nAddress=198.51.100.1/24\nConfigureWithoutCarrier=yes\n' >/run/systemd/network/10-uplink.network
SCRIPT
    ip link add uplink type veth peer name downlink
    ip link set downlink up
    systemctl daemon-reload
    systemctl start systemd-networkd
    await uplink_is_configured
    ip address add 198.51.100.9/32 dev uplink
}

uplink_is_configured() { networkctl --json=short status uplink | has '"AdministrativeState":"configured"'; }

stop_networkd() {
    systemctl stop 'systemd-networkd*'
    rm /run/systemd/system-generators/uplink /run/systemd/network/10-uplink.network
    ip link delete uplink
}

init_cluster() {
    warren init --name one --endpoint 192.0.2.1 >/dev/null
    attach_local
}

attach_local() {
    ip netns add local
    warren attach local --netns /run/netns/local
}

join_peer() {
    ip netns add remote
    start_peer
    warren token | peer join - --name two
    attach_remote
    await reaches_remote
}

check_units() {
    local unit
    for unit in warren warren-tunnel@x warren-relay@x warren-websocket@x; do
        systemd-analyze security --threshold=36 $unit.service | tail -n 1
    done
    has '^Max core file size +0 +0' "/proc/$(systemctl show -P MainPID warren)/limits"
    journalctl -t warren --output=cat PRIORITY=6 | has '^INFO .*agent ready'
    not warren teardown
    reaches_remote
    await takes_fast_path
    check_optional_features
}

# The agent only logs a warning if its sandbox denies one of these.
check_optional_features() {
    has '(^|,)51820-51823(,|$)' /proc/sys/net/ipv4/ip_local_reserved_ports
    ss -Hanp6 --raw | has ":58 .*pid=$(systemctl show -P MainPID warren)," # 58 is ICMPv6
    journalctl -t warren --output=cat | sed -En '/cannot update the reserved ports|without pings|pings stopped/p' | empty
}

# The agent has loaded the program from inside its sandbox, so the kernel routes nothing.
takes_fast_path() {
    local before
    before=$(nstat -asz IpForwDatagrams)
    warren status | has '^fast path +active' && reaches_remote ip netns exec local &&
        [[ $(nstat -asz IpForwDatagrams) == "$before" ]]
}

# Docker contacts every plugin socket, and must not hang on that of an agent that cannot start.
break_agent() {
    echo 'typo = 1' >>/etc/warren/agent.conf
    not systemctl restart warren
    # shellcheck disable=SC2016 # Perl's variable
    timeout 60 perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(shift) or die; <$s>' /run/docker/plugins/warren.sock
    sed -i '/^typo/d' /etc/warren/agent.conf
    systemctl restart warren
}

run_container() {
    iptables-legacy -P FORWARD DROP
    rm -f /run/xtables.lock
    systemctl --quiet enable --now docker
    timeout 10 docker volume ls # contacts every plugin socket, even ours while it is disabled
    warren docker enable
    tar -C /usr -c bin/busybox | docker import - busybox
    docker run --detach --name web --network warren --restart always --stop-signal KILL busybox busybox sleep 9999
    check_container
    iptables-legacy -C FORWARD -j WARREN
}

check_container() {
    await reaches_remote in_web
    await docker exec web busybox ping -c 1 remote
    await reaches_by_name
}

reaches_by_name() { ip netns exec remote busybox nslookup -type=a web. 169.254.1.1; }

# The namespace belongs to another user's process.
use_cni() {
    warren cni enable
    nerdctl_finds_bridge
    ls -L /etc/cni/net.d/*-warren.conflist {/opt/cni/bin,/usr/lib/cni,/usr/local/libexec/netavark}/warren
    systemd-run --quiet --unit=task --service-type=exec -p PrivateNetwork=yes -p User=nobody sleep 9999
    local netns
    netns=/proc/$(systemctl show -P MainPID task)/ns/net
    CNI_COMMAND=ADD CNI_CONTAINERID=task CNI_NETNS=$netns CNI_IFNAME=eth0 CNI_PATH=/opt/cni/bin /opt/cni/bin/warren \
        <<<'{"cniVersion":"1.0.0","name":"warren","type":"warren"}'
    await reaches_remote nsenter --net="$netns"
    await nsenter --net="$netns" nft list table inet warren_dns
    # Disabling must be able to delete /opt/cni/bin from inside the sandbox.
    CNI_COMMAND=DEL CNI_CONTAINERID=task CNI_IFNAME=eth0 /opt/cni/bin/warren \
        <<<'{"cniVersion":"1.0.0","name":"warren","type":"warren"}'
    warren cni disable
    [[ ! -e /opt/cni/bin ]]
    warren cni enable
}

upgrade_with_kernel_tunnel() {
    ip -o link show type wireguard | has ' wg1:'
    under_ping 0 dpkg -i next.deb
    has -zx "WARREN_BUILD=$(</usr/lib/warren/build)" "/proc/$(systemctl show -P MainPID warren)/environ"
    check_container
    await takes_fast_path
    await is_healthy
}

activate_by_socket() {
    systemctl stop warren
    docker restart web
    systemctl is-active warren
    check_container
}

# Both are configured to take every link except the test's own.
run_network_managers() {
    local link
    routes | sort >/tmp/routes
    mkdir -p /run/systemd/network /run/NetworkManager/conf.d
    printf '[Match]\nName=w*\n[Network]\nConfigureWithoutCarrier=yes\n' >/run/systemd/network/50-all.network
    printf '[main]\ndns=none\n[keyfile]\nunmanaged-devices=except:interface-name:w*\n' >/run/NetworkManager/conf.d/test.conf
    under_ping 0 systemctl start systemd-networkd NetworkManager
    for link in $(ip -o link | awk -F '[:@ ]+' '/alias warren$/ { print $2 }'); do
        networkctl --json=short status "$link" | has '"AdministrativeState":"unmanaged"'
        nmcli -g GENERAL.REASON device show "$link" | has '^77 ' # unmanaged by a udev rule
    done
    networkctl --json=short status wg0 | has 50-all.network
    nmcli -g GENERAL.REASON device show wg0 | not has '^77 '
    await routes_are_unchanged # the agent restores the unreachable routes
}

routes_are_unchanged() { routes | sort | diff /tmp/routes -; }

reboot_guest() {
    touch /srv/rebooted
    systemctl reboot
    sleep infinity
}

resume_after_reboot() {
    systemctl is-system-running --wait
    ip netns add remote
    start_peer
    attach_remote
    attach_local
    check_container
    check_optional_features
}

# A listed member makes the agent start its relay.
replace_userspace_tunnel() {
    local key
    key=$(warren peers --json | grep -oE '[A-Za-z0-9+/]{43}=')
    systemctl stop warren
    echo 'tunnel = userspace' >>/etc/warren/agent.conf
    mkdir -p /run/warren/relay
    echo "$key 192.0.2.2:9" >/run/warren/relay/members
    systemctl start warren
    await runs_in_unit relay
    await runs_in_unit tunnel
    under_ping 0 systemctl restart warren
    under_ping 25 install_and_await_tunnel
    await runs_in_unit relay
    udevadm info --query=property /sys/class/net/wg1 | has -x NM_UNMANAGED=1
}

install_and_await_tunnel() {
    dpkg -i warren.deb
    await runs_in_unit tunnel
}

remove_package() {
    in_web nft list tables | has warren_dns
    tc qdisc | has clsact
    systemctl stop peer # deleting /run/warren would detach its mount there
    dpkg --remove warren
    check_kernel_is_clean
    in_web nft list tables | not has warren
    [[ ! -e /etc/cni/net.d/zz-warren.conflist ]]
    nerdctl_finds_bridge
}

check_kernel_is_clean() {
    ip -o link | not has 'alias warren|: w[rx]'
    tc qdisc | not has clsact
    ip link show wg0 >/dev/null
    routes | empty
    { ip -4 rule && ip -6 rule; } | diff /srv/rules -
    { nft list ruleset && iptables-legacy-save && ip netns exec local nft list ruleset; } 2>/dev/null | not has -i warren
    sysctls | diff /srv/sysctls -
    not pgrep -af /usr/lib/warren
    systemctl list-units --no-legend 'warren*' | empty
}

reinstall_package() {
    sed -i '/^tunnel/d' /etc/warren/agent.conf
    dpkg -i warren.deb
    systemctl is-enabled warren
    [[ -e /etc/cni/net.d/zz-warren.conflist ]]
    start_peer
    docker restart web
    check_container
    docker rm --force web
}

purge_package() {
    journalctl --quiet -t warren -t warren-tunnel -t warren-relay -t warren-websocket --priority=err | sed /typo/d | empty
    systemctl stop peer
    dpkg --purge warren
    check_kernel_is_clean
    find / /run -xdev \( -path /srv/peer -o -path /run/guest \) -prune -o -iname '*warren*' -print | empty
    [[ -d /etc/cni/net.d && ! -e /opt/cni && ! -e /usr/libexec/cni && ! -e /run/wireguard ]]
    [[ ! -S /run/docker.sock ]] || docker network ls --quiet --filter driver=warren | empty
}

install_old_package() {
    install_cni_plugins
    dpkg -i old.deb
}

# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario that upgrades a node with all four helper processes from the last release, and rolls it
# back. The second node has no UDP, so pings cross the WebSocket process and the tunnel. Runs only inside the
# guest, after websocket.sh.

scenario_confinement() {
    steps create_network install_old_package init_cluster become_entry_point join_without_udp start_all_processes \
        upgrade_within_old_release upgrade_and_check_confinement replace_frozen_relay roll_back upgrade_and_check_confinement purge_package
}

start_all_processes() {
    warren device add laptop --endpoint 192.0.2.1 >/dev/null
    echo 'tunnel = userspace' >>/etc/warren/agent.conf
    systemctl restart warren
    systemctl start docker
    await all_run_installed_build
}

# Whether each port belongs to a unit of the installed build, and no other unit is left.
all_run_installed_build() {
    local unit sockets
    sockets=$(ss -Hulnp)
    for unit in tunnel@ tunnel@gateway- relay@ websocket@; do
        [[ $sockets == *"pid=$(systemctl show -P MainPID "warren-$unit$(</usr/lib/warren/build)"),"* ]] || return
    done
    [[ $(systemctl list-units --no-legend 'warren-*@*' | wc -l) == 4 ]]
}

install_and_await_all() {
    dpkg -i "$1"
    await all_run_installed_build
}

# Prints the number of lost pings with which to compare the later steps.
upgrade_within_old_release() { under_ping 100 install_and_await_all next.deb; }

upgrade_and_check_confinement() {
    local role
    under_ping 100 install_and_await_all warren.deb
    await is_healthy
    ./check-confinement /run/docker.sock /run/containerd/containerd.sock /run/systemd/private | tee /tmp/users
    for role in tunnel gateway relay websocket; do has -x "$role warren-$role" /tmp/users; done
    # systemd has a seccomp filter of its own, so only the missing note shows that Warren's is in place.
    find /run/warren -name privileges | empty
    wg show wg1 | has 'latest handshake'
}

# The agent needs CAP_KILL for this.
replace_frozen_relay() {
    local pid
    pid=$(systemctl show -P MainPID "warren-relay@$(</usr/lib/warren/build)")
    kill -STOP "$pid"
    await not test -e "/proc/$pid"
    await all_run_installed_build
}

roll_back() {
    under_ping 100 install_and_await_all old.deb
    await is_healthy
}

# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario with a container that has mounted the discovery socket. Runs only inside the guest, after steps.sh.

scenario_discovery() {
    steps create_network install_package init_cluster run_proxy restart_under_proxy
}

# The container starts before the setting exists, so Docker creates the directory.
run_proxy() {
    systemctl --quiet enable --now docker
    warren docker enable
    tar -C /usr -c bin/busybox | docker import - busybox
    docker run --detach --name proxy --network warren --label warren.share=warren --stop-signal KILL \
        --volume /run/warren/discovery:/discovery:ro busybox busybox sleep 9999
    echo 'discovery = warren' >>/etc/warren/agent.conf
    systemctl restart warren
    proxy_socket=/proc/$(docker inspect --format '{{.State.Pid}}' proxy)/root/discovery/docker.sock
    await proxy_is_listed
}

# Prints the names that the container sees through its mount, in brackets. Fails while the socket is closed.
list_as_proxy() {
    local names
    names=$(docker --host "unix://$proxy_socket" ps --format '{{.Names}}' 2>/dev/null) && echo "[$names]"
}

proxy_is_listed() { [[ $(list_as_proxy) == '[proxy]' ]]; }

restart_under_proxy() {
    local poller
    while sleep 0.2; do list_as_proxy || true; done >/tmp/lists &
    poller=$!
    systemctl stop warren-docker.socket warren
    systemctl start warren
    await proxy_is_listed
    systemctl kill --signal KILL warren
    await proxy_is_listed
    dpkg -i next.deb
    await proxy_is_listed
    await is_healthy
    kill $poller
    [[ $(sort -u /tmp/lists) == '[proxy]' ]]
}

# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario that upgrades a node of release 44c7da73 from the apt repository, and rolls it back. Runs only inside
# the guest, after steps.sh.

scenario_repository() {
    steps create_network serve_repository install_old_package init_cluster join_peer upgrade_from_repository \
        roll_back_from_repository upgrade_with_apt remove_repository purge_package
}

serve_repository() {
    export DEBIAN_FRONTEND=noninteractive
    rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
    echo 'Acquire::http::Proxy "DIRECT";' >/etc/apt/apt.conf.d/zz-test
    busybox httpd -p 127.0.0.1:80 -h /run/guest/www
}

run_installer() { busybox wget -qO- http://127.0.0.1/install.sh | sh; }

node_id() { warren status | grep '^node '; }

# agent_runs VERSION: it is still the same node, with the same container.
agent_runs() {
    warren status | has "^version +$1 "
    node_id | diff /srv/node -
    warren status | has '^local '
    await is_healthy
}

agent_runs_newest() {
    local commit
    read -r commit _ <tree/usr/lib/warren/commit
    agent_runs "$(dpkg-deb --field warren.deb Version | cut -d - -f 1)"
    warren status | has "^commit +$commit$"
}

upgrade_from_repository() {
    local agent
    node_id >/srv/node
    agent_runs 0.1.0
    under_ping 0 run_installer
    agent_runs_newest
    agent=$(systemctl show -P MainPID warren)
    run_installer
    [[ $(systemctl show -P MainPID warren) == "$agent" ]]
    warren bugreport - >report.txt
    has 'warren\[[0-9]+\]: .*agent ready' report.txt
}

roll_back_from_repository() {
    under_ping 0 apt-get install -qy --allow-downgrades warren=0.1.0
    agent_runs 0.1.0
}

upgrade_with_apt() {
    under_ping 0 apt-get upgrade -qy
    agent_runs_newest
}

remove_repository() {
    rm /etc/apt/sources.list.d/warren.sources /etc/apt/keyrings/warren.asc
    apt-get clean
}

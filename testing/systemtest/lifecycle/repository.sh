# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The scenario that upgrades a node of the last release from the apt repository, and rolls it back. Runs only inside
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

node_id() { warren status | grep '^node ' | tr -s ' '; }

# agent_runs VERSION: it is still the same node, with the same container.
agent_runs() {
    warren status | has "^version +$1( |$)"
    node_id | diff /srv/node -
    warren status | has '^local '
    await is_healthy
}

# agent_runs_version_of DEB: the version of a package ends with its commit.
agent_runs_version_of() {
    local version
    version=$(dpkg-deb --field "$1" Version)
    agent_runs "${version%%-*}"
    warren status --json | has "\"commit\" *: *\"${version##*.g}"
}

upgrade_from_repository() {
    local agent
    node_id >/srv/node
    agent_runs_version_of old.deb
    under_ping 0 run_installer
    agent_runs_version_of warren.deb
    agent=$(systemctl show -P MainPID warren)
    run_installer
    [[ $(systemctl show -P MainPID warren) == "$agent" ]]
    warren bugreport - >report.txt
    has 'warren\[[0-9]+\]: .*agent ready' report.txt
}

roll_back_from_repository() {
    under_ping 0 apt-get install -qy --allow-downgrades "warren=$(dpkg-deb --field old.deb Version)"
    agent_runs_version_of old.deb
}

upgrade_with_apt() {
    under_ping 0 apt-get upgrade -qy
    agent_runs_version_of warren.deb
}

remove_repository() {
    rm /etc/apt/sources.list.d/warren.sources /etc/apt/keyrings/warren.asc
    apt-get clean
}

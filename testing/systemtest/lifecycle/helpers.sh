# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Assertions and fixtures for steps.sh. Runs only inside the guest.
[[ $PWD == /run/guest ]] || exit 1
set -eEuo pipefail
trap 'echo "FAILED ${BASH_SOURCE[0]:-}:$LINENO: $BASH_COMMAND" >&2' ERR
trap 'journalctl --output=short-monotonic >journal' EXIT
# shellcheck source=testing/systemtest/assertions.sh
. ./assertions.sh

systemctl import-environment WARREN_JAVA_OPTS

# The address of the container on the second node.
remote=10.100.9.9

steps() {
    local step
    for step; do
        echo "== $step"
        "$step"
    done
}

not() { ! "$@"; }

# Fails if there is any input, and prints it.
empty() { ! grep .; }

# The second node has its own namespaces and its own copy of the program, and does not use systemd units.
start_peer() {
    [[ -d /srv/peer ]] || { mkdir -p /srv/peer/state && cp -a tree/usr/lib/warren /srv/peer/program; }
    mkdir -p /run/peer
    systemd-run --quiet --collect --unit=peer --service-type=notify -p NotifyAccess=all \
        -p NetworkNamespacePath=/run/netns/peer -p 'BindPaths=/srv/peer/state:/var/lib/warren /run/peer:/run/warren' \
        -p 'TemporaryFileSystem=/etc/warren /run/wireguard' /srv/peer/program/bin/warren agent
}

peer() {
    nsenter --mount --net --target "$(systemctl show -P MainPID peer)" /srv/peer/program/bin/warren "$@"
}

attach_remote() { peer attach remote --netns /run/netns/remote --ip $remote; }

reaches_remote() { "$@" ping -c 1 -W 2 $remote; }

in_web() { nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' web)" "$@"; }

# under_ping MAX_LOST COMMAND...: pings the other node five times a second from the namespace `local`.
under_ping() {
    local limit=$1 ping
    shift
    await reaches_remote ip netns exec local
    ip netns exec local ping -n -i 0.2 $remote >/tmp/ping &
    ping=$!
    await has 'bytes from' /tmp/ping
    "$@"
    await replies_exceed $(($(grep -c 'bytes from' /tmp/ping) + 25))
    kill $ping
    awk -F 'icmp_seq=' -v limit="$limit" '/bytes from/ { replies++; if ($2 + 0 > sent) sent = $2 + 0 }
        END { print "lost", sent - replies, "of", sent, "pings"; exit sent - replies > limit }' /tmp/ping
}

replies_exceed() { (($(grep -c 'bytes from' /tmp/ping) > $1)); }

# runs_in_unit tunnel|relay|websocket: whether there is one such process, in the unit of the installed build.
runs_in_unit() {
    local pattern=WireguardMain
    [[ $1 == tunnel ]] || pattern="/usr/lib/warren/.*Main $1"
    [[ $(pgrep -f "$pattern") == "$(systemctl show -P MainPID "warren-$1@$(</usr/lib/warren/build)")" ]]
}

is_healthy() {
    warren status --json | tr -d ' \n' | tee status.json | has '"problems":\[\]'
}

sysctls() {
    grep . /proc/sys/net/ipv4/conf/{all,lan}/tag /proc/sys/net/ipv6/conf/{all,lan}/{forwarding,accept_ra} \
        /proc/sys/net/ipv4/ip_local_reserved_ports
}

routes() {
    ip -4 route show table all proto 119
    ip -6 route show table all proto 119
}

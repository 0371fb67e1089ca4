// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import warren.lab.Machine;

/// The Ethernet link between the two ends of a tunnel. Each `eth0` has an IPv4 and an IPv6 address.
public final class Cable {
    private Cable() {}

    /// Connects two new machines.
    static void join(Machine left, Machine right) {
        Machine.connect(left, "eth0", right, "eth0");
        address(left, Family.V4.leftOutside, Family.V6.leftOutside);
        address(right, Family.V4.rightOutside, Family.V6.rightOutside);
    }

    private static void address(Machine machine, String v4, String v6) {
        machine.sh(
                """
                for each in /proc/sys/net/ipv6/conf/*/accept_dad; do echo 0 >$each; done
                ip addr add %s/24 dev eth0
                ip addr add %s/64 dev eth0 nodad
                ip link set eth0 up
                """
                        .formatted(v4, v6));
    }

    /// Sets the congestion control of every TCP connection of the machine, through its routes.
    /// Setting it on a socket, as `iperf3 -C` does, comes too late: the socket starts with the
    /// host's default. If that is BBR, the socket keeps pacing its packets with a timer.
    static void controlCongestion(Machine machine, Family family, String control) {
        controlCongestion(machine, family == Family.V4 ? "ip -4" : "ip -6", control);
    }

    /// @param ip the command that selects the routes, such as `ip -n NAMESPACE`
    public static void controlCongestion(Machine machine, String ip, String control) {
        machine.sh(
                """
                %1$s route show >/run/routes
                while read -r route; do %1$s route replace $route congctl %2$s; done </run/routes
                """
                        .formatted(ip, control));
    }
}

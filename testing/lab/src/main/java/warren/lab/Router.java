// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.ArrayList;
import java.util.List;

/// A machine that routes between others. It can limit the packets that it forwards to less than the
/// links' MTU.
///
///     machine 1          router          machine 2
///     eth0 10.8.1.1 ─── port1 port2 ─── eth0 10.8.2.1
///          fd08:1::1                         fd08:2::1
public final class Router implements AutoCloseable {
    /// The MTU of all links.
    public static final int JUMBO = 9000;

    private static final String DROP_ICMP_ERRORS =
            """
            table inet swallow {
              chain sent {
                type filter hook output priority 0;
                icmp type destination-unreachable drop
                icmpv6 type packet-too-big drop
              }
            }
            """;

    private final Machine router = new Machine("router");
    private final List<Machine> machines = new ArrayList<>();
    private final boolean ipv6;

    /// @param ipv6 whether the network has only IPv6 or only IPv4
    public Router(boolean ipv6) {
        this.ipv6 = ipv6;
        router.sh("sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
    }

    /// Creates a machine on its own router port.
    public Machine machine(String name) {
        Machine machine = new Machine(name);
        machines.add(machine);
        int port = machines.size();
        Machine.connect(machine, "eth0", router, "port" + port);
        String net = ipv6 ? "fd08:" + port + "::" : "10.8." + port + ".";
        int length = ipv6 ? 64 : 24;
        String address = "ip addr add %s%d/%d dev %s " + (ipv6 ? "nodad" : "");
        router.sh(address.formatted(net, 9, length, "port" + port));
        router.sh("ip link set port%d mtu %d up".formatted(port, JUMBO));
        machine.sh(address.formatted(net, 1, length, "eth0"));
        machine.sh(
                "ip link set eth0 mtu %d up; ip route add default via %s9".formatted(JUMBO, net));
        return machine;
    }

    /// Sets the largest packet that is forwarded to a machine.
    public void narrow(Machine machine, int mtu) {
        int port = 1 + machines.indexOf(machine);
        String address = ipv6 ? "fd08:" + port + "::1" : "10.8." + port + ".1";
        router.sh("ip route replace %s dev port%d mtu %d".formatted(address, port, mtu));
    }

    /// Stops reporting oversized packets by ICMP: a path MTU black hole.
    public void fallSilent() {
        router.runWithInput(DROP_ICMP_ERRORS, "nft", "-f", "-").orFail();
    }

    @Override
    public void close() {
        try (router) {
            Resources.closeAll(machines);
        }
    }
}

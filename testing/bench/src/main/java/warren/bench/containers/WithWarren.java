// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import warren.lab.LabException;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.lab.Wiring;

/// Nodes with a container each.
final class WithWarren {
    static final String TRUST = "trust = 10.9.0.0/24";

    /// If bound, new nodes run this launcher instead of the checkout's.
    static final ScopedValue<String> LAUNCHER = ScopedValue.newInstance();

    private WithWarren() {}

    static TwoHosts vxlan(Wiring wiring) {
        return nodes(wiring, "Warren, VXLAN", TRUST, "vxlan");
    }

    static TwoHosts vxlanWithoutFastPath(Wiring wiring) {
        return nodes(wiring, "Warren, VXLAN, fast path off", TRUST + "\nfast-path = off", "vxlan");
    }

    /// VXLAN with 250 containers on each node and 1,000 peers. All but one of each stay idle.
    static TwoHosts large(Wiring wiring) {
        TwoHosts hosts = TwoHosts.bare("Warren, VXLAN, 250 containers, 1,000 peers", wiring);
        try {
            List<WarrenNode> nodes = connect(hosts, TRUST, "vxlan");
            attach(hosts);
            for (WarrenNode node : nodes) {
                for (int i = 1; i < 250; i++) {
                    node.container(node.machine().name() + i, null);
                }
            }
            SilentMembers.add(nodes, 999);
            awaitPath(nodes.getFirst(), "b", "vxlan");
            awaitPath(nodes.getLast(), "a", "vxlan");
            for (WarrenNode node : nodes) {
                node.await(
                        "all take the fast path",
                        agent ->
                                agent.fastPath().containers() == 250
                                        && agent.peers().size() == 1000);
            }
            return hosts;
        } catch (LabException e) {
            hosts.close();
            throw e;
        }
    }

    static TwoHosts userspace(Wiring wiring) {
        return nodes(wiring, "Warren, userspace WireGuard", "tunnel = userspace", "direct");
    }

    /// With containers, and with the longer warm-up that the JIT compiler needs in a guest.
    static TwoHosts warmUserspace(Wiring wiring) {
        TwoHosts hosts = attach(userspace(wiring));
        hosts.awaitPath();
        var _ = hosts.stream(20);
        return hosts;
    }

    static TwoHosts kernel(Wiring wiring) {
        return nodes(wiring, "Warren, kernel WireGuard", "tunnel = kernel", "direct");
    }

    static TwoHosts kernelWithoutFastPath(Wiring wiring) {
        return nodes(
                wiring,
                "Warren, kernel WireGuard, fast path off",
                "tunnel = kernel\nfast-path = off",
                "direct");
    }

    private static TwoHosts nodes(Wiring wiring, String name, String configuration, String path) {
        TwoHosts hosts = TwoHosts.bare(name, wiring);
        connect(hosts, configuration, path);
        return hosts;
    }

    /// @param path the path type that both nodes must select
    static List<WarrenNode> connect(TwoHosts hosts, String configuration, String path) {
        WarrenNode a = node(hosts.a(), configuration);
        WarrenNode b = node(hosts.b(), configuration);
        a.init();
        b.join(a);
        awaitPath(a, "b", path);
        awaitPath(b, "a", path);
        return List.of(a, b);
    }

    /// One node that is both ends.
    static TwoHosts oneNode() {
        TwoHosts hosts = TwoHosts.single("Warren, one node");
        node(hosts.a(), "tunnel = userspace").init();
        return hosts;
    }

    /// Two nodes behind NATs that defeat hole punching, and a relay.
    static TwoHosts relayed() {
        Lan internet = new Lan();
        Lan home = new Lan(1);
        Lan office = new Lan(2);
        WarrenNode a = node(home.machine("a", 2), "relay = off");
        WarrenNode b = node(office.machine("b", 2), "relay = off");
        WarrenNode c = node(internet.machine("c", 3), "tunnel = userspace\nrelay = 100000");
        Machine _ = Nat.SYMMETRIC.between(home, internet, 11);
        Machine _ = Nat.SYMMETRIC.between(office, internet, 12);
        c.init();
        a.join(c);
        b.join(c);
        List<AutoCloseable> lans = List.of(home, office, internet);
        TwoHosts hosts =
                new TwoHosts("Warren, relayed", a.machine(), b.machine(), c.machine(), lans);
        attach(hosts);
        hosts.awaitPath(); // traffic triggers path discovery
        awaitPath(a, "b", "relayed by c");
        awaitPath(b, "a", "relayed by c");
        return hosts;
    }

    static WarrenNode node(Machine machine, String configuration) {
        WarrenNode node = new WarrenNode(machine, LAUNCHER.orElse(TwoHosts.LAUNCHER));
        machine.write("/etc/warren/agent.conf", configuration + "\n");
        return node;
    }

    static void awaitPath(WarrenNode node, String to, String path) {
        node.await(
                to + " is reached by way of " + path,
                agent ->
                        agent.peers().stream()
                                .anyMatch(
                                        peer ->
                                                peer.name().equals(to)
                                                        && peer.path().equals(path)));
    }

    /// Gives each node its container.
    static TwoHosts attach(TwoHosts hosts) {
        attach(hosts.a(), "ca", TwoHosts.CA);
        attach(hosts.b(), "cb", TwoHosts.CB);
        return hosts;
    }

    private static void attach(Machine machine, String name, String address) {
        machine.sh(
                """
                ip netns add %1$s
                ip -n %1$s link set lo up
                %2$s attach %1$s --netns /run/netns/%1$s --ip %3$s
                """
                        .formatted(name, TwoHosts.LAUNCHER, address));
    }
}

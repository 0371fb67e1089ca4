// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.PeerStatus;

/// Nodes `a` and `b` with a container `c` each, and a public node `hub`.
///
///     a ─ optional NAT ─┬─ hub
///     b ─ optional NAT ─┘
///
/// The link of `b` has a smaller MTU than that of `a`, so `a` has to discover the path MTU.
public final class TwoSites implements AutoCloseable {
    public static final String CONTAINER = "c";
    public static final String ADDRESS_A = "10.100.0.2";
    public static final String ADDRESS_B = "10.100.0.3";

    /// How `a` and `b` reach each other.
    public enum Route {
        DIRECT(null, "direct", 1312),
        PUNCHED(Nat.PORT_RESTRICTED, "direct", 1312),
        RELAYED(Nat.SYMMETRIC, "relayed by hub", 1280);

        private final @Nullable Nat nat;
        private final String path;
        private final int mtu;

        Route(@Nullable Nat nat, String path, int mtu) {
            this.nat = nat;
            this.path = path;
            this.mtu = mtu;
        }
    }

    private final Lan internet = new Lan();
    private final Lan left = new Lan(1);
    private final Lan right = new Lan(2);
    private final Route route;
    public final WarrenNode hub;
    public final WarrenNode a;
    public final WarrenNode b;

    public TwoSites(Route route, String launcher) {
        this.route = route;
        hub = new WarrenNode(internet.machine("hub", 1), launcher);
        a = new WarrenNode((route.nat == null ? internet : left).machine("a", 2), launcher);
        b = new WarrenNode((route.nat == null ? internet : right).machine("b", 3), launcher);
    }

    /// Forms the cluster and waits for the expected path.
    ///
    /// @param tunnel `kernel` or `userspace`
    public void start(String tunnel) {
        if (route.nat != null) {
            route.nat.between(left, internet, 11);
            route.nat.between(right, internet, 12);
        }
        b.machine().sh("ip link set eth0 mtu 1392");
        for (WarrenNode node : nodes()) {
            node.machine().write("/etc/warren/agent.conf", "tunnel = " + tunnel + "\n");
        }
        hub.init();
        a.join(hub);
        b.join(hub);
        a.container(CONTAINER, ADDRESS_A);
        b.container(CONTAINER, ADDRESS_B);
        awaitConnected();
    }

    public List<WarrenNode> nodes() {
        return List.of(a, b, hub);
    }

    public void awaitConnected() {
        nodes().forEach(node -> node.awaitAlivePeers(2));
        a.await(
                "the paths are " + expectedPaths(),
                _ -> carriesTraffic() && paths().equals(expectedPaths()));
    }

    /// A node measures the MTU only of a path that carries more than gossip does. Single small
    /// pings are not enough if the machine is slow.
    private boolean carriesTraffic() {
        return a.inContainer(CONTAINER, "ping", "-c5", "-i0.01", "-W1", "-s1200", ADDRESS_B).exit()
                == 0;
    }

    public List<String> expectedPaths() {
        String each = route.path + ", MTU " + route.mtu;
        return List.of(each, each);
    }

    /// Kind and MTU of the paths from `a` to `b` and back.
    public List<String> paths() {
        return List.of(path(a, "b"), path(b, "a"));
    }

    private static String path(WarrenNode from, String to) {
        for (PeerStatus peer : from.ask(AgentCalls::peers)) {
            // Discovery can overshoot by a few bytes on a veth. Routes round down in the same way.
            if (peer.name().equals(to)) {
                return peer.path() + ", MTU " + peer.mtu() / 16 * 16;
            }
        }
        return "unknown";
    }

    @Override
    public void close() {
        try (internet;
                left) {
            right.close();
        }
    }
}

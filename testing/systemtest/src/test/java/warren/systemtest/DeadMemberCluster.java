// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.MemberState;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.Office;
import warren.lab.Resources;
import warren.lab.WarrenNode;

/// Three nodes that must find each other among 999 dead members. `hub` is the relay and the entry
/// point. Each event returns the seconds until the affected nodes reach all containers again.
///
///     home ──── symmetric NAT ─┬─ hub
///     blocked ─── HTTPS only ──┘
public final class DeadMemberCluster implements AutoCloseable {
    private static final int DEAD = Integer.getInteger("warren.dead", 999);

    private final Lan internet = new Lan();
    private final WarrenNode hub = Dist.node(internet, "hub", 1);
    private final Office house = Office.on(internet, 1, Nat.SYMMETRIC);
    private final Office office = Office.on(internet, 2);
    private final WarrenNode home = new WarrenNode(house.machine("home", 2), Dist.launcher());
    private final WarrenNode blocked =
            new WarrenNode(office.machine("blocked", 2), Dist.launcher());

    public void start() {
        hub.machine().sh("ip route add default via 10.9.0.254; ip route add default via fd09::fe");
        internet.machine("sink", 254).sh("sysctl -qw net.ipv4.ip_forward=0");
        office.allowOnlyHttps();
        // Connections to dead members time out instead of failing at once.
        house.router().sh("ip route add default via 10.9.0.254");
        office.router().sh("ip route add default via 10.9.0.254");
        hub.configure("websocket = 443");
        hub.initEntryPoint(443);
        home.join(hub);
        blocked.joinByInvitation(hub);
        nodes().forEach(node -> node.container("c", address(node)));
        nodes().forEach(this::awaitPeers);
    }

    private List<WarrenNode> nodes() {
        return List.of(hub, home, blocked);
    }

    private String address(WarrenNode node) {
        return "10.100.0." + (2 + nodes().indexOf(node));
    }

    /// Every 25th dead member was an entry point, and every third one had a relay.
    private static void powerOffWithDeadMembers(WarrenNode node, MemberState state) {
        node.stopAgent("TERM");
        node.machine().reboot();
        try {
            new AbsentMembers(DEAD, "10.200.0", 1)
                    .withIndirectPaths(i -> i % 25 == 0)
                    .saveIn(node.machine().file("/var/lib/warren/records"), state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitPeers(WarrenNode node) {
        node.awaitAlivePeers(2);
        nodes().forEach(peer -> node.awaitPing("c", address(peer)));
    }

    private double secondsToReconnect(String what, List<WarrenNode> affected, Runnable event) {
        long start = System.nanoTime();
        event.run();
        double seconds = 0;
        for (WarrenNode node : affected) {
            awaitPeers(node);
            seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf("%s, %s: %.1f s%n", node.machine().name(), what, seconds);
        }
        return seconds;
    }

    /// Counts from the start of the last agent.
    public double rebootAll() {
        nodes().forEach(node -> powerOffWithDeadMembers(node, MemberState.ALIVE));
        hub.startAgent();
        home.startAgent();
        return secondsToReconnect("all rebooted", nodes(), blocked::startAgent);
    }

    /// @param saved the state in which the node remembers the dead members
    public double reboot(String name, MemberState saved) {
        WarrenNode node = name.equals("home") ? home : blocked;
        powerOffWithDeadMembers(node, saved);
        return secondsToReconnect(
                "rebooted with members saved as " + saved, List.of(node), node::startAgent);
    }

    public double partitionAndHeal() {
        internet.cable(1, false);
        for (WarrenNode node : nodes()) {
            node.await(
                    "all peers are dead",
                    agent -> agent.peers().stream().allMatch(it -> it.state().equals("dead")));
        }
        return secondsToReconnect("partition healed", nodes(), () -> internet.cable(1, true));
    }

    @Override
    public void close() {
        Resources.closeAll(List.of(office, house, internet));
    }
}

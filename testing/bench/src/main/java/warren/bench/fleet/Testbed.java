// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import warren.bench.fleet.members.FleetLayout;
import warren.bench.fleet.members.FleetView;
import warren.lab.Await;
import warren.lab.Footprint;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// One cluster: a real node, and a machine on its LAN that runs all other members.
final class Testbed implements AutoCloseable {
    private static final Pattern DEATH =
            Pattern.compile("member changed name=(\\S+) id=\\S+ state=DEAD");

    /// An idle member sends two to three datagrams a second, and one with rumours at least 15.
    private static final int CALM_DATAGRAMS = 5;

    private static final long POLL_PER_MEMBER_NANOS = 500_000;

    /// Includes the real node.
    final int size;

    final WarrenNode node;
    final MembersProcess members;

    private final Lan lan = new Lan();

    /// What has been used so far, or between two such readings.
    ///
    /// @param agent CPU seconds, like `tunnel` and `members`
    /// @param lag how many seconds the members' clock has fallen behind
    record Usage(double seconds, double agent, double tunnel, double members, double lag) {
        Usage since(Usage start) {
            return new Usage(
                    seconds - start.seconds,
                    agent - start.agent,
                    tunnel - start.tunnel,
                    members - start.members,
                    lag - start.lag);
        }
    }

    /// The declarations of death so far, or between two such readings.
    ///
    /// @param byRealNode the names of the members that the real node has declared dead, in order
    /// @param ofRealNode how often a simulated member has declared the real node dead
    /// @param amongMembers how often one has declared another dead that was running
    record Deaths(List<String> byRealNode, long ofRealNode, long amongMembers) {
        /// @param vanished tests the name of a member that is really dead, and so does not count
        Deaths since(Deaths start, Predicate<String> vanished) {
            return new Deaths(
                    byRealNode.stream()
                            .skip(start.byRealNode.size())
                            .filter(vanished.negate())
                            .toList(),
                    ofRealNode - start.ofRealNode,
                    amongMembers - start.amongMembers);
        }
    }

    Testbed(String launcher, int size) {
        this.size = size;
        this.members = new MembersProcess(lan.machine("members", 2), size - 1);
        this.node = new WarrenNode(lan.machine("real", 1), launcher);
        // The node has no default route, so its pings cannot reach the members outside the tunnel.
        node.machine().sh("ip route add " + FleetLayout.UNDERLAY + " via 10.9.0.2");
    }

    Optional<Footprint> footprint(Footprint.Role role) {
        return Footprint.find(node.machine(), role).map(Footprint::of);
    }

    /// A process that does not run has used no time.
    Usage usage() {
        return new Usage(
                System.nanoTime() / 1e9,
                footprint(Footprint.Role.AGENT).map(Footprint::cpuSeconds).orElse(0.0),
                footprint(Footprint.Role.TUNNEL).map(Footprint::cpuSeconds).orElse(0.0),
                members.cpuSeconds(),
                members.view().lagMillis() / 1e3);
    }

    Deaths deaths() {
        FleetView view = members.view();
        List<String> declared = DEATH.matcher(node.log()).results().map(it -> it.group(1)).toList();
        return new Deaths(declared, view.realNodeDeaths(), view.falseDeaths());
    }

    void awaitMembers(String what, Predicate<FleetView> condition) {
        Await.until(
                what,
                Duration.ofMinutes(5),
                () -> condition.test(members.view()),
                () -> members.view().toString());
    }

    /// Waits until the simulated members have finished spreading the previous disturbance.
    void awaitCalm() {
        awaitMembers(
                "gossip has calmed down",
                view -> view.datagramsPerSecond() <= CALM_DATAGRAMS * (long) view.running());
    }

    /// Polls less often in a large cluster, where the requests would add much to the agent's load.
    void awaitAgent(String what, WarrenNode.Condition condition) {
        node.await(
                what,
                agent -> {
                    boolean holds = condition.holds(agent);
                    if (!holds) {
                        LockSupport.parkNanos(size * POLL_PER_MEMBER_NANOS);
                    }
                    return holds;
                });
    }

    /// Waits until every member has answered a ping, and it and the real node list each other as
    /// alive.
    void awaitAllReached() {
        awaitMembers("all members see the real node alive", view -> view.seeAlive() == size - 1);
        PingSweep.run(node.machine(), size - 1);
        awaitAgent("it sees all members alive", agent -> agent.secret().alive() == size);
    }

    @Override
    public void close() {
        lan.close();
    }
}

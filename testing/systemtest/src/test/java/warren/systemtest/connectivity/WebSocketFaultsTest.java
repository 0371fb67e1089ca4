// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Office;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;
import warren.systemtest.SteadyPing;

/// Paths over WebSocket while the network changes. [RecoveryBenchmark] checks the time limits on
/// real nodes, and the agent's `WebSocketSimulationTest` in virtual time.
@Tag("root")
@Tag("long")
final class WebSocketFaultsTest {
    @AutoClose private final Lan internet = new Lan();
    private final WarrenNode entry = Dist.node(internet, "entry", 1);

    private static WarrenNode node(Office office, String name) {
        return new WarrenNode(office.machine(name, 2), Dist.launcher());
    }

    private void startEntry() {
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);
    }

    /// The node with the middle ID loses UDP, so it is the upgrading end for only one of its peers.
    @Test
    void fallsBackAndReturnsToUdpInBothIdOrders() {
        try (Office one = Office.on(internet, 1);
                Office two = Office.on(internet, 2);
                Office three = Office.on(internet, 3)) {
            List<Office> offices = List.of(one, two, three);
            List<WarrenNode> nodes = List.of(node(one, "a"), node(two, "b"), node(three, "c"));
            startEntry();
            nodes.forEach(it -> it.join(entry));
            List<WarrenNode> byId =
                    nodes.stream()
                            .sorted(
                                    Comparator.comparing(
                                            it -> it.ask(AgentCalls::status).node().id()))
                            .toList();
            WarrenNode middle = byId.get(1);
            Office office = offices.get(nodes.indexOf(middle));
            byId.getFirst().container("c", "10.100.0.2");
            middle.container("c", "10.100.0.3");
            byId.getLast().container("c", "10.100.0.4");
            List<String> addresses = List.of("10.100.0.2", "10.100.0.4");
            List<String> peers =
                    List.of(
                            "entry",
                            byId.getFirst().machine().name(),
                            byId.getLast().machine().name());
            addresses.forEach(it -> new SteadyPing(middle, "c", it));
            peers.forEach(it -> Paths.await(middle, it, "direct"));

            office.allowOnlyHttps();
            addresses.forEach(it -> middle.awaitPing("c", it));
            peers.forEach(
                    it ->
                            Paths.await(
                                    middle,
                                    it,
                                    "over WebSocket",
                                    path -> path.startsWith("websocket")));
            middle.awaitAlivePeers(3);

            office.allowAll();
            peers.forEach(it -> Paths.await(middle, it, "direct"));
            Await.until(
                    "the process exits",
                    () -> !middle.machine().succeeds("pgrep", "-f", "Main websocket"));
        }
    }

    @Test
    void aSecondEntryPointReplacesAFailedOne() {
        try (Office office = Office.on(internet, 1)) {
            office.allowOnlyHttps();
            WarrenNode spare = Dist.node(internet, "spare", 2);
            WarrenNode member = Dist.node(internet, "member", 3);
            WarrenNode blocked = node(office, "blocked");
            startEntry();
            spare.configure("websocket = 443");
            spare.join(entry);
            member.join(entry);
            blocked.joinByInvitation(entry);
            Interruption.containers(blocked, member);
            Stream.of("entry", "spare").forEach(it -> Paths.await(blocked, it, "websocket"));
            String key = blocked.ask(AgentCalls::key).publicKey();
            for (WarrenNode relay : List.of(entry, spare)) {
                relay.await(
                        "it relays",
                        _ ->
                                relay.machine()
                                        .succeeds("grep", "-qF", key, "/run/warren/relay/members"));
            }

            String path =
                    Paths.await(blocked, "member", "relayed", it -> it.contains("relayed by"));
            WarrenNode used = path.endsWith("entry") ? entry : spare;
            Interruption.assertRecovers(
                    blocked,
                    member,
                    "process killed",
                    () -> used.machine().sh("pkill -KILL -f 'Main [w]ebsocket'"));
            path = Paths.await(blocked, "member", "relayed", it -> it.contains("relayed by"));
            int host = path.endsWith("entry") ? 1 : 2;
            Interruption.assertRecovers(
                    blocked, member, "entry point gone", () -> internet.cable(host, false));
        }
    }

    @Test
    @Tag("scalable")
    void bulkTrafficOnALossyLinkMarksNobodyDead() {
        try (Office office = Office.slow(internet, 1, 0.01)) {
            office.allowOnlyHttps();
            WarrenNode member = Dist.node(internet, "member", 2);
            WarrenNode blocked = node(office, "blocked");
            startEntry();
            member.join(entry);
            blocked.joinByInvitation(entry);
            Interruption.containers(blocked, member);
            List<WarrenNode> nodes = List.of(entry, member, blocked);
            nodes.forEach(it -> it.awaitAlivePeers(2));
            List<Integer> logged = nodes.stream().map(it -> it.log().length()).toList();

            member.inContainer("cb", "iperf3", "-s", "-1", "-D").orFail();
            member.await(
                    "iperf3 listens",
                    _ -> member.inContainer("cb", "ss", "-Hltn").out().contains("5201"));
            Running stream =
                    blocked.machine()
                            .start(
                                    blocked.machine().file("/run/iperf3.log"),
                                    "ip netns exec ca iperf3 --bidir -i 0 -t %d -c 10.100.0.3"
                                            .formatted(Integer.getInteger("warren.bulkSeconds", 60))
                                            .split(" "));
            Await.until("the transfer ends", Duration.ofMinutes(8), () -> !stream.isAlive());

            System.out.println(stream.output());
            assertEquals(0, stream.nsenter().exitValue(), stream::output);
            for (int i = 0; i < nodes.size(); i++) {
                String log = nodes.get(i).log().substring(logged.get(i));
                assertFalse(log.contains("state=DEAD"), log);
            }
        }
    }
}

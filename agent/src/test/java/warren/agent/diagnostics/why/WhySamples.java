// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.EndFacts;
import warren.agent.diagnostics.why.observe.HostPortProblems;
import warren.agent.diagnostics.why.observe.Listeners;
import warren.agent.diagnostics.why.observe.ListenersTest;
import warren.agent.diagnostics.why.observe.ReachProblems;
import warren.agent.diagnostics.why.observe.Refusal;
import warren.agent.diagnostics.why.observe.Reply;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.ConnectionPlanner;
import warren.agent.diagnostics.why.resolve.NetworkAdvice;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.End;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.Kind;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Ports;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.device.Device;
import warren.agent.machine.host.PingBurst;
import warren.agent.machine.kernel.SocketTable;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// The problems that only `warren why` reports.
public final class WhySamples {
    private WhySamples() {}

    /// @param occupied the networks that have further containers
    private static Diagnosis isolated(
            Target from, String own, Target to, List<String> networks, Set<String> occupied) {
        Kind kind = from.isNode() ? Kind.NODE : Kind.CONTAINER;
        var advice =
                new NetworkAdvice(
                        new End(
                                kind,
                                from.name(),
                                from.nodeName(),
                                null,
                                List.of(own),
                                true,
                                false),
                        new End(
                                Kind.CONTAINER,
                                to.name(),
                                to.nodeName(),
                                null,
                                networks,
                                true,
                                false),
                        Ports.parse(":5432/tcp"),
                        occupied,
                        Set.of(),
                        Set.of("front", "back"),
                        Map.of());
        return ConnectionPlanner.isolation(
                from, List.of(own), to, "back", networks, advice.remedy());
    }

    public static List<Diagnosis> all() {
        IpAddress address = IpAddress.parse("10.100.0.3");
        var web = new Target("web", "host-a", null, IpAddress.parse("10.100.0.2"), false);
        var db = new Target("db", "host-b", null, address, false);
        var node = new Target("host-a", "host-a", null, null, true);
        Ports port = Ports.parse(":5432/tcp");
        var connection = new Connection(web, db, address, null, port, "back", null);
        var silent =
                new EndFacts.ContainerState(
                        "db", "10.100.0.3", "/run/netns/db", true, false, null, Readiness.READY);
        return List.of(
                isolated(web, "front", db, List.of("back"), Set.of()),
                isolated(web, "front", db, List.of("back"), Set.of("back")),
                isolated(web, "front", db, List.of("back", "front"), Set.of()),
                isolated(node, "warren", db, List.of("back"), Set.of()),
                refusal("backup", null, "web", port).denied("web"),
                refusal("any", null, "node host-a", port).denied(null),
                refusal("none", null, "web", port).denied("web"),
                refusal("web", null, "web", port).unconfirmed("host-b"),
                refusal("backup", "db", "web", port).denied("web"),
                refusal("none", "*", "web", port).denied("web"),
                outOfReach(new Target("db", "host-b", null, IpAddress.parse("10.100.0.2"), false)),
                outOfReach(new Target("host-b", "host-b", null, null, true)),
                HostPortProblems.closedToContainers("host-b", port).on("host-b"),
                HostPortProblems.closedToWorkers("host-b", "vps", port).on("host-b"),
                HostPortProblems.machineClosedToWorkers("nas", "vps").on("host-b"),
                HostPortProblems.closedToNodes(
                                "host-b", IpAddress.parse("fd11:0:7::2"), port, false)
                        .on("host-b"),
                ConnectionProblems.refused(connection),
                ConnectionProblems.refusedBehindHost(connection),
                ConnectionProblems.portBlocked(connection, "0.0.0.0", Reply.Kind.TIMED_OUT),
                ConnectionProblems.portBlocked(connection, "::", Reply.Kind.REFUSED),
                ConnectionProblems.portBlocked(
                        new Connection(
                                web,
                                node.at(address),
                                address,
                                IpAddress.parse("fd00::a64:3"),
                                port,
                                "warren",
                                null),
                        "0.0.0.0",
                        Reply.Kind.TIMED_OUT),
                ConnectionProblems.blockedAtSource(
                        connection, "Operation not permitted", Path.of("/run/netns/web")),
                ConnectionProblems.blackHole("host-b", 1420, true),
                ConnectionProblems.losesPings(connection, new PingBurst(6, false)),
                ConnectionProblems.tooNarrowForIpv6("host-b"),
                ConnectionProblems.missing(db),
                ConnectionProblems.vxlanBlocked(connection),
                ConnectionProblems.ruleUnknown(db),
                ConnectionProblems.gatewayUnanswered(connection, true),
                ConnectionProblems.gatewayUnanswered(connection, false),
                ConnectionProblems.unexplained(connection),
                ConnectionProblems.unresolved(web, "db", "port unreachable"),
                ConnectionProblems.noStableAddress(web, "db"),
                ConnectionProblems.stableAddressBlocked(web, IpAddress.parse("247.1.2.3")),
                ConnectionProblems.otherResolver(web, IpAddress.parse("192.0.2.53")),
                ConnectionProblems.hostResolver("proxy", "db"),
                ConnectionProblems.evicted("host-b"),
                ListenersTest.of("10.100.0.3", "0.0.0.0", 5433).closed(),
                ListenersTest.of("10.100.0.3", "127.0.0.1", 5432).closed(),
                ListenersTest.of("10.100.0.3", "127.0.0.1%lo", 5432).closed(),
                ListenersTest.of("10.100.0.3", "::only", 5432).closed(),
                ListenersTest.of("10.100.0.3", "!0.0.0.0", 5432).overloaded(),
                new Listeners(
                                List.of(),
                                List.of(new SocketTable.Listener(address, 5432, false)),
                                "web",
                                "db",
                                address,
                                port)
                        .closed(),
                silent.finding(),
                silent.pause("host-b"));
    }

    private static Refusal refusal(String rule, String name, String client, Ports port) {
        return new Refusal(
                "db",
                "db",
                "back",
                true,
                new AppliedRule(AccessRule.parse(rule), name),
                client,
                port);
    }

    private static Diagnosis outOfReach(Target to) {
        IpAddress address = IpAddress.parse("10.100.0.9");
        Device guest =
                new Device(
                        "guest",
                        new PublicKey(new byte[32]),
                        PresharedKey.none(),
                        address,
                        "warren",
                        Instant.EPOCH.plus(Duration.ofHours(8)),
                        address,
                        AccessRule.parse("wiki:80"));
        return ReachProblems.outOfReach(
                List.of(guest, guest.on("backend", IpAddress.parse("10.100.192.9"))),
                new Connection(
                        new Target("guest", "host-a", null, address, false),
                        to,
                        IpAddress.parse("10.100.0.2"),
                        null,
                        Ports.parse(":5432/tcp"),
                        "warren",
                        null),
                Instant.EPOCH);
    }
}

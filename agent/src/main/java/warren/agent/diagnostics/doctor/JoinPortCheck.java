// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.status.RestrictedNetworks;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.map.LiveMap;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.control.text.ShellText;
import warren.net.IpAddress;

/// Connects to another node's join port on request, and interprets other members' attempts to
/// connect to this node's join port. A failed attempt shows that the port is blocked only if
/// the network of neither node can explain the failure. Thread-safe.
public record JoinPortCheck(Host host, LiveMap map, DiagnosticClient client) {
    /// How long to wait for a TCP connection to be established.
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(800);

    /// [Host#dial] gives up after 3 s, so a wait of almost that length proves no firewall.
    private static final Duration TOO_SLOW = Duration.ofMillis(2800);

    /// Connects to a node's join port, at the addresses in its signed record.
    public CheckResult connectTo(Member node, boolean mayBeBehindNat) throws IOException {
        HostNetwork here;
        try (Kernel kernel = host.openKernel()) {
            here = new HostNetwork(kernel.snapshot());
        }
        List<HostPort> all =
                Rejoiner.addresses(node.record()).stream()
                        .filter(each -> !each.isLiteral() || here.reaches(each.address()))
                        .toList();
        String about = "TCP " + node.record().content().joinPort();
        Set<HostPort> resolved = ConcurrentHashMap.newKeySet();
        List<AsyncResult<Boolean>> tried =
                all.stream().map(each -> client.async(() -> isOpen(each, here, resolved))).toList();
        long startNanos = host.nanoTime();
        AsyncResult.await(host, tried, () -> client.timeout(node, CONNECT_TIMEOUT));
        for (int i = 0; i < all.size(); i++) {
            if (tried.get(i).isTrue()) {
                return CheckResult.passed(about, "this node can connect to " + all.get(i));
            }
        }
        String self = map.get().own().name();
        String other = node.record().name();
        if (all.isEmpty()) {
            return CheckResult.inconclusive(
                    about, self + " has no route to any address of " + other);
        }
        List<HostPort> names =
                all.stream().filter(it -> !it.isLiteral() && !resolved.contains(it)).toList();
        if (!names.isEmpty()) {
            // A lookup that is still running may only be slow.
            return names.stream().allMatch(it -> tried.get(all.indexOf(it)).value() != null)
                    ? CheckResult.failed(about, unresolved(self, other, names))
                    : CheckResult.inconclusive(
                            about,
                            "DNS on %s has not resolved %s in time"
                                    .formatted(self, names.getFirst().host()));
        }
        String failure = self + " cannot connect to " + other;
        if (mayBeBehindNat && !node.record().content().relays().isEmpty()) {
            return CheckResult.inconclusive(
                    about,
                    failure + ", which is normal behind NAT; join new nodes through another node");
        }
        if (RestrictedNetworks.isRestricted(map.get())
                && all.stream().noneMatch(it -> it.isLiteral() && here.isNear(it.address()))) {
            return CheckResult.inconclusive(
                    about,
                    "%s at %s, but the network of %s may block that port"
                            .formatted(failure, all, self));
        }
        if (host.nanoTime() - startNanos >= TOO_SLOW.toNanos()) {
            return CheckResult.inconclusive(
                    about, failure + ", but the path may be too slow for this test");
        }
        return CheckResult.failed(about, blocked(self, other, all));
    }

    /// Skips this host's own addresses: a node at another site may use the same private address.
    ///
    /// @param resolved receives `at` once its name has an address
    private boolean isOpen(HostPort at, HostNetwork here, Set<HostPort> resolved) {
        try {
            InetAddress to = InetAddress.getByName(at.host());
            resolved.add(at);
            if (HostNetwork.isLocal(to) || here.has(IpAddress.of(to))) {
                return false;
            }
            host.dial(to, at.port()).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Marks failed attempts as inconclusive unless they prove that the port is blocked.
    ///
    /// @param restricted whether this node or the members that were asked are in a restricted
    ///     network
    static List<CheckResult> interpret(
            String self, List<CheckResult> attempts, boolean restricted) {
        boolean open = attempts.stream().anyMatch(it -> it.state() == CheckLine.State.GOOD);
        if (!open && !restricted) {
            return attempts;
        }
        String reason =
                open
                        ? "though another node can"
                        : "which NAT or a restricted network at either end can explain";
        return attempts.stream()
                .map(it -> it.isBad() ? inconclusive(it, self, reason) : it)
                .toList();
    }

    private static CheckResult inconclusive(CheckResult failed, String self, String reason) {
        String text = "%s cannot connect to %s, %s".formatted(failed.node(), self, reason);
        return CheckResult.inconclusive(failed.about(), text).on(failed.node());
    }

    static Diagnosis unresolved(String self, String other, List<HostPort> endpoints) {
        List<String> names = endpoints.stream().map(HostPort::host).distinct().toList();
        return ProblemCode.ENDPOINT_UNRESOLVED
                .of(self + " cannot resolve the endpoint of " + other)
                .because("DNS on " + self + " gives no address for " + NameList.all(names))
                .fix(
                        "create the DNS record, and check it on " + self,
                        "getent hosts " + ShellText.quote(names.getFirst()))
                .fix("if the name is wrong, correct it with `warren endpoint` on " + other);
    }

    static Diagnosis blocked(String self, String other, List<HostPort> tried) {
        return ProblemCode.JOIN_PORT_BLOCKED
                .of(self + " cannot connect to " + other + " at its join port")
                .because(self + " tried " + NameList.all(tried))
                .fix(
                        "open TCP %d on %s, which nodes need to join and rejoin"
                                .formatted(tried.getFirst().port(), other));
    }
}

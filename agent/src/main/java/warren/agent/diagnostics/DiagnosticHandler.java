// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.host.DiagnosticDatagram;
import warren.agent.host.Host;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.map.LiveMap;
import warren.agent.member.Rejoiner;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.control.ContainerStatus;
import warren.control.Explanation;
import warren.control.MemberQuestion;
import warren.control.Message;
import warren.control.RefusedException;
import warren.control.Step;
import warren.net.IpAddress;

/// Handles other members' diagnostic requests about this node's paths. No request changes any
/// state. Thread-safe.
record DiagnosticHandler(
        Host host,
        LiveMap map,
        LocalChecks localChecks,
        DiagnosticClient client,
        PathExplainer explainer,
        PathPing ping,
        PathMatrix matrix,
        RuleChecks rules,
        RuleList ruleList) {
    /// For a request that is forwarded on behalf of another member.
    private static final Duration FORWARD_TIMEOUT = Duration.ofMillis(800);

    /// For a TCP connection.
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(800);

    /// The target of a `KNOCK` from a node that knows that it is not behind NAT.
    static final String NO_NAT = "no-nat";

    /// @param from authenticated by the tunnel
    /// @return null to send no response
    byte @Nullable [] handle(IpAddress from, byte[] json) throws IOException {
        MemberQuestion request = Message.read(MemberQuestion.class, json);
        if (client.find(member -> member.address().equals(from)) == null) {
            return null;
        }
        if (request.by() != null) {
            Member other = client.find(request.by());
            boolean allowed =
                    request.ask() == MemberQuestion.Ask.SIDE; // which causes no further request
            return other == null || !allowed
                    ? null
                    : client.request(other, request.by(null), FORWARD_TIMEOUT);
        }
        Member about = client.find(request.node());
        String target = request.target();
        return switch (request.ask()) {
            case ECHO ->
                    DiagnosticDatagram.padded(
                            new ContainerStatus("", localChecks.hostAddress()).json(), json.length);
            case WHY -> why(request.node(), Objects.requireNonNullElse(target, ""));
            case SIDE ->
                    about == null
                            ? null
                            : localChecks
                                    .check(about, target == null ? null : address(target))
                                    .json();
            case PING -> about == null ? null : ping.ping(about, null).json();
            case PATHS -> matrix.handle(Objects.requireNonNullElse(target, "")).json();
            case ACCESS ->
                    rules.handle(request.node(), Objects.requireNonNullElse(target, "")).json();
            case RULES -> Message.json(ruleList.handle(Objects.requireNonNullElse(target, "")));
            case KNOCK -> about == null ? null : testJoinPort(about, NO_NAT.equals(target)).json();
        };
    }

    /// At another site the same private address may be this host's own.
    private boolean isOpen(HostPort at, HostNetwork here) {
        try {
            InetAddress to = InetAddress.getByName(at.host());
            if (HostNetwork.isLocal(to) || here.has(IpAddress.of(to))) {
                return false;
            }
            host.dial(to, at.port()).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private String name() {
        return map.get().own().name();
    }

    private static IpAddress address(String text) throws IOException {
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("not an address", e);
        }
    }

    private byte[] why(String source, String target) throws IOException {
        try {
            return explainer.explain(source.isEmpty() ? null : address(source), target).json();
        } catch (RefusedException e) {
            return new Explanation(false, e.problem().line(), List.of()).json();
        }
    }

    /// Connects to a node's join port, at the addresses in its signed record.
    private Step testJoinPort(Member node, boolean withoutNat) throws IOException {
        HostNetwork here;
        try (Kernel kernel = host.openKernel()) {
            here = new HostNetwork(kernel.snapshot());
        }
        List<HostPort> all =
                Rejoiner.addresses(node.record()).stream()
                        .filter(each -> !each.isLiteral() || here.reaches(each.address()))
                        .toList();
        String about = "TCP " + node.record().content().joinPort();
        List<AsyncResult<Boolean>> tried =
                all.stream().map(each -> client.async(() -> isOpen(each, here))).toList();
        AsyncResult.await(host, tried, CONNECT_TIMEOUT);
        for (int i = 0; i < all.size(); i++) {
            if (Boolean.TRUE.equals(tried.get(i).value())) {
                return Step.good(name(), about, "this node can connect to " + all.get(i));
            }
        }
        if (all.isEmpty()) {
            return Step.unknown(
                    name(), about, "this node has no route to any address of the other node");
        }
        if (!withoutNat && !node.record().content().relays().isEmpty()) {
            return Step.unknown(
                    name(),
                    about,
                    "%s cannot connect to %s, which is normal behind NAT; join new nodes through another node"
                            .formatted(name(), node.record().name()));
        }
        if (JoinPortCheck.isRestricted(map.get())
                && all.stream().noneMatch(it -> it.isLiteral() && here.isNear(it.address()))) {
            return Step.unknown(
                    name(),
                    about,
                    "%s cannot connect to %s at %s, but the network of %1$s may block that port"
                            .formatted(name(), node.record().name(), all));
        }
        return Step.bad(
                name(),
                about,
                ("%s cannot connect to %s at %s; open that port on %2$s, which nodes"
                                + " need to join and rejoin")
                        .formatted(name(), node.record().name(), all));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.why;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.member.GossipLoop;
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

/// Answers the questions of other members about this node's paths. Every answer only tells: nothing
/// changes by it. Thread-safe.
final class Answers {
    /// For a member that this one asks on behalf of another.
    private static final Duration ASK_ON = Duration.ofMillis(800);

    /// For a TCP connection.
    private static final Duration KNOCK = Duration.ofMillis(800);

    /// The target of a `KNOCK` from a node that knows that it is not behind NAT.
    static final String NO_NAT = "no-nat";

    private final Host host;
    private final GossipLoop gossip;
    private final Lookout lookout;
    private final Questioner questioner;
    private final Examiner examiner;
    private final PathPing ping;
    private final PathMatrix matrix;

    Answers(
            Host host,
            GossipLoop gossip,
            Lookout lookout,
            Questioner questioner,
            Examiner examiner,
            PathPing ping,
            PathMatrix matrix) {
        this.host = host;
        this.gossip = gossip;
        this.lookout = lookout;
        this.questioner = questioner;
        this.examiner = examiner;
        this.ping = ping;
        this.matrix = matrix;
    }

    /// @param from vouched for by the tunnel
    /// @return null to say nothing
    byte @Nullable [] answer(IpAddress from, byte[] json) throws IOException {
        MemberQuestion question = Message.read(MemberQuestion.class, json);
        if (questioner.find(member -> member.address().equals(from)) == null) {
            return null;
        }
        if (question.by() != null) {
            Member other = questioner.find(question.by());
            boolean allowed = question.ask() == MemberQuestion.Ask.SIDE; // which asks nobody else
            return other == null || !allowed
                    ? null
                    : questioner.ask(other, question.by(null), ASK_ON);
        }
        Member about = questioner.find(question.node());
        String target = question.target();
        return switch (question.ask()) {
            case ECHO ->
                    Questioner.padded(
                            new ContainerStatus("", lookout.hostAddress()).json(), json.length);
            case WHY -> why(question.node(), Objects.requireNonNullElse(target, ""));
            case SIDE -> about == null ? null : lookout.look(about, addresses(target)).json();
            case PING -> about == null ? null : ping.ping(name(), about, null).json();
            case PATHS -> matrix.answer(Objects.requireNonNullElse(target, "")).json();
            case KNOCK -> about == null ? null : knock(about, NO_NAT.equals(target)).json();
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
        return gossip.view().own().name();
    }

    private static List<IpAddress> addresses(@Nullable String target) throws IOException {
        return target == null ? List.of() : List.of(address(target));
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
            return examiner.examine(source.isEmpty() ? null : address(source), target).json();
        } catch (RefusedException e) {
            return new Explanation(false, e.problem().line(), List.of()).json();
        }
    }

    /// Connects to a node's join port, where its signed record says that it is.
    private Step knock(Member node, boolean withoutNat) throws IOException {
        HostNetwork here;
        try (Kernel kernel = host.openKernel()) {
            here = new HostNetwork(kernel.snapshot());
        }
        List<HostPort> all =
                Rejoiner.addresses(node.record()).stream()
                        .filter(each -> !each.isLiteral() || here.reaches(each.address()))
                        .toList();
        String about = "TCP " + node.record().content().joinPort();
        List<Later<Boolean>> tried =
                all.stream().map(each -> questioner.begin(() -> isOpen(each, here))).toList();
        Later.await(host, tried, KNOCK);
        for (int i = 0; i < all.size(); i++) {
            if (Boolean.TRUE.equals(tried.get(i).value())) {
                return Step.good(name(), about, "this node can connect to " + all.get(i));
            }
        }
        if (all.isEmpty()) {
            return Step.unknown(name(), about, "this node has no route to any address of that one");
        }
        if (!withoutNat && !node.record().content().relays().isEmpty()) {
            return Step.unknown(
                    name(),
                    about,
                    "%s cannot connect to %s, which is normal behind NAT; join new nodes through another node"
                            .formatted(name(), node.record().name()));
        }
        return Step.bad(
                name(),
                about,
                ("%s cannot connect to %s at %s; open that port on %2$s, which nodes"
                                + " need to join and rejoin")
                        .formatted(name(), node.record().name(), all));
    }
}

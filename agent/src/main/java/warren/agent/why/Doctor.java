// SPDX-License-Identifier: Apache-2.0
package warren.agent.why;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftFeature;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.ContainerStatus;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PathSide;
import warren.control.Step;
import warren.linux.route.Route;
import warren.linux.sysctl.LinkSetting;
import warren.net.IpAddress;
import warren.tunnel.relay.RelayOptions;

/// Checks this machine against `docs/install.md`, line by line, also as other members
/// see it. Changes nothing. Thread-safe; blocks for some seconds.
final class Doctor {
    /// How many members are asked how they see this node.
    private static final int WITNESSES = 3;

    private static final long CLOCK_MILLIS = 60_000;

    private final Inquiries.Parts parts;
    private final Questioner questioner;

    Doctor(Inquiries.Parts parts, Questioner questioner) {
        this.parts = parts;
        this.questioner = questioner;
    }

    Explanation examine() throws IOException {
        String here = parts.gossip().view().own().name();
        List<Step> steps = new ArrayList<>();
        steps.addAll(nftables(here));
        steps.add(
                step(
                        here,
                        "agent",
                        parts.reconciler().problems().stream()
                                .map(Finding::line)
                                .findFirst()
                                .orElse(null),
                        "links, routes and peers are in place; WireGuard: "
                                + parts.host().tunnel().kind()));
        try (Kernel kernel = parts.host().openKernel()) {
            steps.add(ipv6(here, kernel));
            steps.add(overlap(here, kernel));
        }
        steps.add(address(here));
        steps.add(
                step(
                        here,
                        "UDP " + parts.config().tunnelPort(),
                        dropped(ProblemCode.FIREWALL_DROPS_TUNNEL),
                        "this host's firewall allows it"));
        String tunnel = parts.host().tunnel().interfaceName();
        steps.add(
                step(
                        here,
                        tunnel,
                        dropped(ProblemCode.FIREWALL_DROPS_GOSSIP),
                        "this host's firewall accepts what other nodes send through the tunnel"));
        steps.addAll(witnesses(here));
        steps.add(nat(here));
        steps.addAll(vxlan(here));
        steps.add(
                step(
                        here,
                        "forwarding",
                        dropped(ProblemCode.FIREWALL_DROPS_FORWARDING),
                        "this host's firewall lets containers reach each other"));
        steps.add(mtu(here));
        steps.addAll(parts.dns().get());
        return new Explanation(steps.stream().noneMatch(Step::isBad), verdict(steps), steps);
    }

    private static String verdict(List<Step> steps) {
        List<Step> bad = steps.stream().filter(Step::isBad).toList();
        if (bad.isEmpty()) {
            return "this host and its network meet Warren's requirements";
        }
        Step first = bad.getFirst();
        return (bad.size() == 1 ? "1 check" : bad.size() + " checks")
                + " failed. "
                + first.about()
                + ": "
                + first.text();
    }

    /// @param problem null if all is well
    private static Step step(String node, String about, @Nullable String problem, String fine) {
        return problem == null ? Step.good(node, about, fine) : Step.bad(node, about, problem);
    }

    private List<Step> nftables(String here) {
        try {
            List<Step> steps = new ArrayList<>();
            steps.add(Step.good(here, "nftables", "the kernel and `nft` accept the ruleset"));
            for (NftFeature feature : parts.filter().tryOut()) {
                // Only a missing NAT breaks connectivity.
                Step.State state =
                        feature == NftFeature.MASQUERADE ? Step.State.BAD : Step.State.UNKNOWN;
                steps.add(new Step(here, "nftables", state, feature.absence()));
            }
            return steps;
        } catch (IOException e) {
            return List.of(Step.bad(here, "nftables", String.valueOf(e.getMessage())));
        }
    }

    private Step ipv6(String here, Kernel kernel) throws IOException {
        String link = parts.host().tunnel().interfaceName();
        return step(
                here,
                "IPv6",
                kernel.setting(LinkSetting.IPV6_DISABLE, link) == null
                        ? "the kernel runs without IPv6, which the tunnel needs inside; remove"
                                + " `ipv6.disable=1` from its command line and restart the machine"
                        : null,
                "enabled in the kernel");
    }

    private Step overlap(String here, Kernel kernel) throws IOException {
        HostNetwork network = new HostNetwork(kernel.everything());
        Route route = network.overlap(parts.cluster().network().prefix());
        return step(
                here,
                "addresses",
                route == null
                        ? null
                        : "this host has a route that overlaps the overlay network: "
                                + network.describe(route)
                                + "; remove it, or recreate the cluster with another --network",
                "nothing else here uses " + parts.cluster().network());
    }

    private Step address(String here) {
        return step(
                here,
                "endpoint",
                parts.reconciler().isReachable()
                        ? null
                        : "this host has no address that other nodes can reach; add one",
                "this host advertises " + parts.gossip().view().own().content().endpoints());
    }

    /// How other members see this node.
    private List<Step> witnesses(String here) {
        List<Member> some = questioner.connected().stream().limit(WITNESSES).toList();
        boolean alone =
                parts.gossip().view().members().stream().noneMatch(it -> it.state().isListed());
        if (some.isEmpty()) {
            String port = "UDP " + parts.config().tunnelPort();
            return List.of(
                    alone
                            ? Step.unknown(here, port, "no other node to test with")
                            : Step.bad(
                                    here,
                                    port,
                                    "no other node answers; open the port in both directions in all"
                                            + " firewalls between the nodes; run `warren why NODE` for details"));
        }
        List<Step> steps = new ArrayList<>();
        String id = parts.gossip().view().own().id().toString();
        MemberQuestion knock = MemberQuestion.about(Ask.KNOCK, id, null);
        for (Questioner.Answer answer : questioner.askAll(some, knock, Examiner.ASK)) {
            try {
                steps.add(Message.read(Step.class, answer.json()));
            } catch (IOException _) {
                // A member of another version has no say.
            }
        }
        steps.add(clocks(here, some, id));
        return steps;
    }

    private Step clocks(String here, List<Member> some, String id) {
        String problem = parts.clock().get();
        MemberQuestion side = MemberQuestion.about(Ask.SIDE, id, null);
        for (Questioner.Answer answer : questioner.askAll(some, side, Examiner.ASK)) {
            try {
                long there = Message.read(PathSide.class, answer.json()).clockMillis();
                long apart = there - parts.host().instant().toEpochMilli();
                if (problem == null && Math.abs(apart) > CLOCK_MILLIS) {
                    problem =
                            "the clock is %d minutes %s that of %s; synchronize both with NTP"
                                    .formatted(
                                            Math.abs(apart) / 60_000,
                                            apart > 0 ? "behind" : "ahead of",
                                            answer.by().record().name());
                }
            } catch (IOException _) {
                // A member of another version has no say.
            }
        }
        return step(here, "clock", problem, "in sync with the other nodes");
    }

    /// Whether a NAT stands between this node and others, and who forwards to it then.
    private Step nat(String here) {
        String nat = Lookout.nat(parts.reconciler().paths());
        if (nat == null) {
            return questioner.connected().isEmpty()
                    ? Step.unknown(here, "NAT", "no other node to test with")
                    : Step.good(here, "NAT", "no NAT between this node and its peers");
        }
        List<NodeId> relays = parts.gossip().view().own().content().relays();
        String names =
                parts.gossip().view().members().stream()
                        .filter(member -> relays.contains(member.id()))
                        .map(member -> member.record().name())
                        .collect(Collectors.joining(" and "));
        String seen = nat + "; ";
        return names.isEmpty()
                ? Step.unknown(
                        here,
                        "NAT",
                        seen
                                + "it has no relay, which peers behind NAT may need; open UDP "
                                + RelayOptions.PORT
                                + " on a node that all nodes can reach")
                : Step.good(
                        here,
                        "NAT",
                        seen + "if hole punching fails, traffic is relayed by " + names);
    }

    /// Whether VXLAN gets through, where it is in use.
    private List<Step> vxlan(String here) {
        List<Member> near =
                questioner.connected().stream()
                        .filter(member -> parts.reconciler().ways().isUnencrypted(member.id()))
                        .limit(WITNESSES)
                        .toList();
        MemberQuestion echo = MemberQuestion.about(Ask.ECHO, "", null);
        List<Step> steps = new ArrayList<>();
        for (Questioner.Answer answer : questioner.askAll(near, echo, Examiner.ASK)) {
            String name = answer.by().record().name();
            steps.add(
                    step(
                            here,
                            "UDP 4789",
                            isReached(answer)
                                    ? null
                                    : "VXLAN to "
                                            + name
                                            + " is blocked; open the port between the nodes, or run `warren trust"
                                            + " SUBNET --remove`",
                            "VXLAN reaches " + name));
        }
        return steps;
    }

    /// Whether the node's address in the overlay network answers, which goes the way of containers.
    private boolean isReached(Questioner.Answer answer) {
        try {
            String address = Message.read(ContainerStatus.class, answer.json()).address();
            return address.isEmpty()
                    || parts.host().isAnswering(IpAddress.parse(address), Examiner.PING);
        } catch (IOException | IllegalArgumentException _) {
            return true; // a member of another version, which says nothing
        }
    }

    private Step mtu(String here) {
        Member narrowest =
                questioner.connected().stream()
                        .min(Comparator.comparingInt(it -> parts.reconciler().ways().mtu(it.id())))
                        .orElse(null);
        if (narrowest == null) {
            return Step.unknown(here, "MTU", "there is no path to measure");
        }
        int mtu = parts.reconciler().ways().mtu(narrowest.id());
        String path = "the path MTU to " + narrowest.record().name() + " is " + mtu + " bytes";
        return step(
                here,
                "MTU",
                mtu < HostNetwork.MIN_MTU
                        ? path
                                + " in the tunnel, too small for IPv6, so packets are fragmented; raise"
                                + " the underlay MTU to 1360 or more"
                        : null,
                path + (questioner.connected().size() > 1 ? ", the lowest of all paths" : ""));
    }

    private @Nullable String dropped(ProblemCode code) {
        return parts.filter().drops().stream()
                .filter(code::matches)
                .map(Finding::line)
                .findFirst()
                .orElse(null);
    }
}

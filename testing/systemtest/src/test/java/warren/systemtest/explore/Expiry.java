// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.stream.Stream;

/// Decides which nodes a member must list, and which ephemeral nodes it must forget. The rules come
/// from "Expiry" in `docs/reference/membership.md`. Pure.
record Expiry(World world) {
    /// What `warren peers` on one node must show about another during a check.
    enum Listing {
        ALWAYS,
        /// The node may be missing at first, because it has just joined or may have expired.
        EVENTUALLY,
        /// The node must be gone once its timeout has passed.
        EXPIRES,
        UNSPECIFIED
    }

    Listing listing(String observer, String peer) {
        if (world.isEvicted(observer) || world.isEvicted(peer)) {
            return Listing.UNSPECIFIED;
        }
        if (!world.recently(Step.Verb.NODE) && !mayHaveExpired(observer, peer)) {
            return Listing.ALWAYS;
        }
        if (world.isFaultless()) {
            return Listing.EVENTUALLY;
        }
        return hasVanished(peer) && learnsOfExpiry(observer)
                ? Listing.EXPIRES
                : Listing.UNSPECIFIED;
    }

    /// Whether a node is ephemeral, and some member may either list it or not.
    boolean isLeftOpen(String node) {
        return world.node(node).isEphemeral()
                && !world.isEvicted(node)
                && peersOf(node)
                        .filter(world::agentRuns)
                        .anyMatch(it -> listing(it, node) == Listing.UNSPECIFIED);
    }

    /// Whether a node is ephemeral and its agent cannot answer any member. `status` on the other
    /// nodes must not report that.
    boolean isAbsent(String node) {
        return hasVanished(node) || (world.node(node).isEphemeral() && !world.agentRuns(node));
    }

    /// Whether the observer may be missing a peer because of the steps since the last check without
    /// a fault.
    boolean mayHaveExpired(String observer, String peer) {
        if (!world.node(peer).isEphemeral()) {
            return false;
        }
        if (world.recently(Step.Verb.NODE) || wasRebooted(peer)) {
            return true;
        }
        List<Expiry> states = world.recentStates().stream().map(Expiry::new).toList();
        // A member that reaches the node ignores the rumour from a member that has expired it.
        return !states.stream().allMatch(it -> it.connects(observer, peer))
                && states.stream().anyMatch(it -> it.mayExpire(peer));
    }

    /// Whether a flow must pass from the first attempt of a check: the last step has only stopped
    /// the agent of an ephemeral node, or has brought back a third node that was cut off.
    boolean forbidsInterruption(Flow flow) {
        List<Step> recent = world.recent();
        if (recent.isEmpty()) {
            return false;
        }
        Step first = recent.getFirst();
        if (first.injects(FaultKind.KILL_AGENT) || first.injects(FaultKind.FREEZE_AGENT)) {
            return recent.size() == 1 && world.node(first.node()).isEphemeral();
        }
        List<Step> history = world.history();
        // Without a check during the fault, the pair may still be changing its path.
        if (recent.size() != 2
                || history.getLast().verb() != Step.Verb.REPAIR
                || history.get(history.size() - 2).verb() != Step.Verb.CHECK) {
            return false;
        }
        World during = world.recentStates().getFirst();
        return world.hasEphemeralNodes()
                && new Expiry(during).isCutOff(first.node())
                && !flow.nodes().contains(first.node())
                && new Connectivity(during).supports(flow);
    }

    boolean hasVanished(String node) {
        return world.node(node).isEphemeral() && isCutOff(node);
    }

    /// Whether no packet from a node reaches any member. That is stricter than the lack of a
    /// supported path: a node whose filter drops only incoming packets still postpones its expiry.
    private boolean isCutOff(String node) {
        return world.faultsOn(node).stream().anyMatch(this::stopsSending);
    }

    private boolean stopsSending(Step fault) {
        boolean toAllPeers =
                !fault.options().containsKey("peer")
                        && !fault.option("direction", "both").equals("in");
        return switch (fault.fault()) {
            case POWER_OFF, UPLINK_DOWN -> true;
            case DROP_ALL -> toAllPeers;
            case DROP_UDP -> toAllPeers && world.nodes().stream().noneMatch(Node::isEntryPoint);
            default -> false;
        };
    }

    /// These steps stop the tunnel, and on a slow machine they can take longer than the timeout.
    private boolean wasRebooted(String node) {
        return world.recent().stream()
                .filter(step -> step.node().equals(node))
                .anyMatch(
                        step ->
                                switch (step.verb()) {
                                    case REBOOT, SET -> true;
                                    case INJECT -> step.fault().group == FaultKind.Group.PORT;
                                    default -> false;
                                });
    }

    /// Whether the timeout of an ephemeral node may be running on any member.
    private boolean mayExpire(String node) {
        return peersOf(node)
                .filter(world::agentRuns)
                .filter(member -> !(isCutOff(member) && hasPermanentPeer(member)))
                .anyMatch(member -> !connects(member, node));
    }

    /// Whether the observer, or a member that it reaches, is certain to count down timeouts.
    private boolean learnsOfExpiry(String observer) {
        return world.nodes().stream()
                .map(Node::name)
                .filter(member -> world.agentRuns(member) && connects(observer, member))
                .anyMatch(member -> hasLivePeer(member) || !hasPermanentPeer(member));
    }

    private boolean hasLivePeer(String member) {
        return peersOf(member).anyMatch(peer -> world.agentRuns(peer) && connects(member, peer));
    }

    private boolean hasPermanentPeer(String member) {
        return peersOf(member).anyMatch(peer -> !world.node(peer).isEphemeral());
    }

    /// An evicted node is no longer a member.
    private Stream<String> peersOf(String node) {
        return world.nodes().stream()
                .map(Node::name)
                .filter(name -> !name.equals(node) && !world.isEvicted(name));
    }

    private boolean connects(String one, String other) {
        return new Connectivity(world).connects(one, other);
    }
}

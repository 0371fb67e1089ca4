// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How many seconds Warren has to react. `testing/systemtest/explore.md` gives the reason for each
/// exception.
///
/// @param slack seconds added to every limit above zero, for an overloaded machine
record Deadlines(World world, int slack) {
    private static final int STANDARD = 30;
    private static final int CONTAINER_SCAN = 60;
    private static final int SESSION_LIFETIME = 180;
    private static final int STATUS_CACHE = 30;
    private static final int MTU_SEARCH = 120;

    /// The time to declare a node dead, or to spread the rumour that it is forgotten.
    private static final int GOSSIP = 15;

    int traffic(Flow flow) {
        return new Expiry(world).forbidsInterruption(flow) ? 0 : recovery(flow);
    }

    /// The exceptions that give a supported flow more time.
    List<Exemption> exemptions(Flow flow) {
        List<Exemption> found = new ArrayList<>();
        if (flow.ends().stream().anyMatch(this::awaitsScan)) {
            found.add(Exemption.CONTAINER_SCAN);
        }
        if (horizon(flow) > 0) {
            found.add(Exemption.SESSION_LASTS);
        }
        return found;
    }

    /// The time until every pair with a supported path must work.
    int recovery() {
        return world.pairs().stream().mapToInt(this::recovery).max().orElse(STANDARD + slack);
    }

    /// The time until an ephemeral node that has vanished must be gone from `peers`. Its timeout
    /// may pause while the remaining members look for new paths to each other.
    int expiry(Node node) {
        return recovery() + node.timeout() + GOSSIP;
    }

    /// How long `check until=expiry` lasts at least, so that it also sees a wrong expiry.
    int expiryWatch() {
        return world.nodes().stream()
                .filter(Node::isEphemeral)
                .mapToInt(node -> node.timeout() + 2 * GOSSIP)
                .max()
                .orElse(0);
    }

    private int recovery(Flow flow) {
        return slack
                + STANDARD
                + (exemptions(flow).contains(Exemption.CONTAINER_SCAN) ? CONTAINER_SCAN : 0);
    }

    /// A filter that drops only handshakes has no effect until a session expires.
    ///
    /// @return the time by which such a filter has acted on the flow and Warren must have reacted,
    ///     or 0 if none can affect the flow
    int horizon(Flow flow) {
        boolean direct = new Connectivity(world).isDirect(flow);
        List<String> gateways =
                flow.ends().stream().filter(Workload::isDevice).map(Workload::node).toList();
        boolean affected =
                world.faults().stream()
                        .filter(it -> it.injects(FaultKind.DROP_HANDSHAKES))
                        .filter(it -> mayCarry(it.node(), flow))
                        .anyMatch(it -> !direct || gateways.contains(it.node()));
        return affected ? SESSION_LIFETIME + STANDARD + slack : 0;
    }

    /// Whether a node is an end of the flow, or a possible relay.
    private boolean mayCarry(String node, Flow flow) {
        return flow.nodes().contains(node) || world.node(node).isPublic();
    }

    /// The time until `status`, `why` and `doctor` must describe the present state.
    int reports() {
        int traffic = world.pairs().stream().mapToInt(this::horizon).reduce(recovery(), Math::max);
        return traffic
                + reportExemption()
                        .map(it -> it == Exemption.MTU_GROWTH ? MTU_SEARCH : STATUS_CACHE)
                        .orElse(0);
    }

    /// The exception that gives reports more time than traffic.
    Optional<Exemption> reportExemption() {
        if (mtuHasGrown()) {
            return Optional.of(Exemption.MTU_GROWTH);
        }
        return world.recently(Step.Verb.NODE)
                ? Optional.empty()
                : Optional.of(Exemption.STATUS_CACHE);
    }

    private boolean mtuHasGrown() {
        return world.recent().stream()
                .anyMatch(
                        step ->
                                step.verb() == Step.Verb.REPAIR
                                        && step.fault() == FaultKind.DROP_LARGE);
    }

    private boolean awaitsScan(Workload container) {
        return world.recent().stream()
                .filter(step -> step.option("container", "").equals(container.name()))
                .anyMatch(step -> step.fault().group == FaultKind.Group.MOMENTARY);
    }
}

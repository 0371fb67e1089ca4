// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// How many seconds Warren has to react. `docs/explore.md` gives the reason for each exception.
///
/// @param slack seconds added to every limit, for an overloaded machine
record Deadlines(World world, int slack) {
    private static final int STANDARD = 30;
    private static final int CONTAINER_SCAN = 60;
    private static final int SESSION_LIFETIME = 180;
    private static final int STATUS_CACHE = 30;
    private static final int MTU_SEARCH = 120;

    /// The time to declare a node dead, or to spread the rumour that it is forgotten.
    private static final int GOSSIP = 15;

    int traffic(Flow flow) {
        return new Expiry(world).forbidsInterruption(flow) ? slack : recovery(flow);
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
        int extra = 0;
        if (flow.nodes().stream().anyMatch(world::isOlder) && missedRotation()) {
            extra = SESSION_LIFETIME;
        } else if (flow.ends().stream().anyMatch(this::awaitsScan)) {
            extra = CONTAINER_SCAN;
        }
        return STANDARD + extra + slack;
    }

    /// A filter that drops only handshakes has no effect until a session expires.
    boolean isFaultDelayed() {
        return world.faults().stream().anyMatch(it -> it.injects(FaultKind.DROP_HANDSHAKES));
    }

    /// The time until `status`, `why` and `doctor` must describe the present state.
    int reports() {
        int traffic = recovery();
        if (mtuHasGrown()) {
            return traffic + MTU_SEARCH;
        }
        return traffic + (world.recently(Step.Verb.NODE) ? 0 : STATUS_CACHE);
    }

    private boolean mtuHasGrown() {
        return world.recent().stream()
                .anyMatch(
                        step ->
                                step.verb() == Step.Verb.REPAIR
                                        && step.fault() == FaultKind.DROP_LARGE);
    }

    private boolean missedRotation() {
        return world.recently(Step.Verb.ROTATE_SECRET)
                && (world.recently(Step.Verb.INJECT) || world.recently(Step.Verb.REBOOT));
    }

    private boolean awaitsScan(Workload container) {
        return world.recent().stream()
                .filter(step -> step.option("container", "").equals(container.name()))
                .anyMatch(step -> step.fault().group == FaultKind.Group.MOMENTARY);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

/// After a partition, makes every node raise its incarnation, because thousands may need to refute
/// their death. This request is a *roll call*. A node answers and forwards only one roll call per
/// interval, so a hostile member cannot cause much traffic with them. Confined to the gossip loop.
final class RollCalls {
    private final GossipContext context;
    private final OwnState own;
    private boolean called;
    private long calledNanos;

    RollCalls(GossipContext context, OwnState own) {
        this.context = context;
        this.own = own;
    }

    /// @return whether a call was begun; false if the last one was too recent
    boolean call(long nowNanos) {
        return answer(
                new GossipUpdate.RollCall(context.self().id, context.random().nextInt()), nowNanos);
    }

    /// @return whether the call was answered and is passed on
    boolean answer(GossipUpdate.RollCall call, long nowNanos) {
        if (called && nowNanos - calledNanos < GossipLayout.ROLL_CALL_INTERVAL) {
            return false;
        }
        called = true;
        calledNanos = nowNanos;
        context.rumours().spreadCall(GossipUpdate.rollCall(call));
        own.raiseIncarnation(nowNanos);
        return true;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.concurrent.TimeUnit;
import warren.cluster.node.NodeId;
import warren.paths.WebSocketNeeds;

/// For clusters without an entry point.
final class NoWebSockets implements WebSockets {
    @Override
    public long update(WebSocketNeeds needs, long nowNanos) {
        return nowNanos + TimeUnit.MINUTES.toNanos(1);
    }

    @Override
    public void test(NodeId entryPoint, boolean rejoin, Runnable onPassed) {
        throw new AssertionError("no entry point");
    }
}

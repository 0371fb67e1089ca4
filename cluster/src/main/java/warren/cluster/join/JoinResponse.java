// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.KnownNode;
import warren.cluster.secret.Eviction;

/// The messages that a joining node gets once it is installed: WELCOME, EVICTIONS, NODES, END. Each
/// message is built and sealed lazily. So a slow reader makes us hold one message, not the whole
/// response, which takes eight megabytes for a full cluster.
final class JoinResponse implements Iterator<JoinAction> {
    private final JoinChannel channel;
    private final Iterator<Eviction> evictions;
    private final Iterator<KnownNode> nodes;
    private byte @Nullable [] welcome;
    private boolean ended;
    private boolean done;

    /// @param channel closed after the last message
    JoinResponse(
            JoinChannel channel, byte[] welcome, List<Eviction> evictions, List<KnownNode> nodes) {
        this.channel = channel;
        this.welcome = welcome;
        this.evictions = evictions.iterator();
        this.nodes = nodes.iterator();
    }

    @Override
    public boolean hasNext() {
        return !done;
    }

    @Override
    public JoinAction next() {
        if (done) {
            throw new NoSuchElementException();
        }
        if (ended) {
            done = true;
            channel.close();
            return new JoinAction.Done();
        }
        return new JoinAction.Send(channel.seal(message()));
    }

    private byte[] message() {
        byte[] first = welcome;
        if (first != null) {
            welcome = null;
            return first;
        }
        if (evictions.hasNext()) {
            return JoinMessage.evictions(evictions);
        }
        if (nodes.hasNext()) {
            return JoinMessage.nodes(nodes);
        }
        ended = true;
        return JoinMessage.end();
    }
}

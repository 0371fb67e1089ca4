// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;

/// One burst of [DisguisedProbe]s to an endpoint, and what the replies say about a filter there.
///
/// A plain probe ends the burst. Its reply shows that the peer is there, and arrives after the
/// replies to all other probes.
final class FilterTest {
    interface Listener {
        /// Called after each reply. Returns whether [PathFinder#run] is due.
        boolean replied(PathTime now);
    }

    private final Peer peer;
    private final Endpoint endpoint;
    private final int handshakeProbes;
    private final int dataProbes;
    private int handshakeReplies;
    private int dataReplies;
    private int replies;
    private int plainReplies;

    /// @param handshakeProbes how many probes resemble a handshake
    /// @param dataProbes how many probes resemble data
    FilterTest(Peer peer, Endpoint endpoint, int handshakeProbes, int dataProbes) {
        this.peer = peer;
        this.endpoint = endpoint;
        this.handshakeProbes = handshakeProbes;
        this.dataProbes = dataProbes;
    }

    Peer peer() {
        return peer;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    void send(PathRequests.Sender sender, Listener listener) {
        send(handshakeProbes, ProbeLengths.HANDSHAKE, sender, listener);
        send(dataProbes, ProbeLengths.DATA, sender, listener);
        send(1, Probe.LENGTH, sender, listener);
    }

    private void send(int count, int length, PathRequests.Sender sender, Listener listener) {
        for (int i = 0; i < count; i++) {
            sender.probe(
                    peer,
                    endpoint,
                    length,
                    (_, now) -> {
                        replies++;
                        handshakeReplies += length == ProbeLengths.HANDSHAKE ? 1 : 0;
                        dataReplies += length == ProbeLengths.DATA ? 1 : 0;
                        plainReplies += length == Probe.LENGTH ? 1 : 0;
                        return listener.replied(now);
                    });
        }
    }

    /// Whether no probe has been answered.
    boolean isSilent() {
        return replies == 0;
    }

    /// Whether the last probe has been answered, so that no further reply is expected.
    boolean hasEnded() {
        return plainReplies > 0;
    }

    /// Whether every probe has been answered.
    boolean isComplete() {
        return replies == handshakeProbes + dataProbes + 1;
    }

    /// The fault that the replies point to; null if the handshake and most data have passed.
    @Nullable TunnelHealth filter() {
        if (dataReplies > 0 && 2 * dataReplies <= dataProbes) {
            return TunnelHealth.LOSSY;
        }
        if (handshakeReplies == 0) {
            return TunnelHealth.FILTERED;
        }
        return dataProbes > 0 && dataReplies == 0 ? TunnelHealth.SMALL_ONLY : null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import warren.agent.naming.discovery.DescriptionMessage.Piece;
import warren.agent.naming.discovery.DescriptionMessage.Request;
import warren.cluster.node.NodeId;

/// Fetches descriptions from their nodes, piece by piece, and repeats lost requests. Reads no
/// clock. Confined to the discovery loop.
final class DescriptionFetcher {
    /// The responses to this many requests fit the socket's default receive buffer.
    private static final int WINDOW = 32;

    /// Keeps a silent node from occupying the whole window.
    private static final int WINDOW_PER_NODE = 4;

    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final class Transfer {
        final int hash;
        final ByteArrayOutputStream received = new ByteArrayOutputStream(0);

        Transfer(int hash) {
            this.hash = hash;
        }
    }

    /// The transfers from one node.
    private static final class Queue {
        /// By short ID, in the order of their next turn.
        final SequencedMap<String, Transfer> transfers = new LinkedHashMap<>();

        /// When the last description arrived, or else when the first was wanted.
        long progressNanos;

        long dueNanos;

        Queue(long nowNanos) {
            progressNanos = nowNanos;
            dueNanos = nowNanos;
        }
    }

    private final BiConsumer<NodeId, Request> sender;

    /// In the order of their next turn.
    private final SequencedMap<NodeId, Queue> queues = new LinkedHashMap<>();

    /// When each unanswered request was sent.
    private final Map<ContainerKey, Long> inFlight = new HashMap<>();

    DescriptionFetcher(BiConsumer<NodeId, Request> sender) {
        this.sender = sender;
    }

    /// Replaces the wanted descriptions, and keeps the pieces of those that are still wanted.
    void want(Map<ContainerKey, Integer> hashes, long nowNanos) {
        queues.forEach((node, queue) -> dropUnwanted(node, queue, hashes));
        queues.values().removeIf(it -> it.transfers.isEmpty());
        for (Map.Entry<ContainerKey, Integer> wanted : hashes.entrySet()) {
            ContainerKey key = wanted.getKey();
            Queue queue = queues.computeIfAbsent(key.node(), _ -> new Queue(nowNanos));
            queue.transfers.computeIfAbsent(key.id(), _ -> new Transfer(wanted.getValue()));
        }
    }

    private static void dropUnwanted(NodeId node, Queue queue, Map<ContainerKey, Integer> hashes) {
        queue.transfers
                .entrySet()
                .removeIf(
                        it -> {
                            Integer wanted = hashes.get(new ContainerKey(node, it.getKey()));
                            return wanted == null || wanted != it.getValue().hash;
                        });
    }

    /// Sends the requests that are due.
    void poll(long nowNanos) {
        expire(nowNanos);
        for (NodeId node : List.copyOf(queues.keySet())) {
            Queue queue = Objects.requireNonNull(queues.get(node));
            if (inFlight.size() < WINDOW && nowNanos - queue.dueNanos >= 0) {
                request(node, queue, nowNanos);
                queues.putLast(node, queue);
            }
        }
    }

    /// The longer a node has been silent, the longer the pause before its next requests.
    private void expire(long nowNanos) {
        for (Map.Entry<ContainerKey, Long> sent : Map.copyOf(inFlight).entrySet()) {
            if (nowNanos - sent.getValue() >= TIMEOUT_NANOS) {
                inFlight.remove(sent.getKey());
                Queue queue = queues.get(sent.getKey().node());
                if (queue != null) {
                    queue.dueNanos =
                            sent.getValue()
                                    + Math.min(
                                            (nowNanos - queue.progressNanos) / 4, MAX_PAUSE_NANOS);
                }
            }
        }
    }

    private void request(NodeId node, Queue queue, long nowNanos) {
        long used = inFlight.keySet().stream().filter(it -> it.node().equals(node)).count();
        List<ContainerKey> next =
                queue.transfers.keySet().stream()
                        .map(id -> new ContainerKey(node, id))
                        .filter(it -> !inFlight.containsKey(it))
                        .limit(Math.min(WINDOW_PER_NODE - used, WINDOW - inFlight.size()))
                        .toList();
        for (ContainerKey key : next) {
            Transfer transfer = Objects.requireNonNull(queue.transfers.get(key.id()));
            queue.transfers.putLast(key.id(), transfer);
            inFlight.put(key, nowNanos);
            sender.accept(node, new Request(key.id(), transfer.hash, transfer.received.size()));
        }
    }

    /// Returns the description that this piece completes, if any. Call [#poll] afterwards.
    @Nullable EncodedDescription receive(NodeId node, Piece piece, long nowNanos) {
        Request request = piece.request();
        Queue queue = queues.get(node);
        Transfer transfer = queue == null ? null : queue.transfers.get(request.id());
        if (queue == null
                || transfer == null
                || transfer.hash != request.hash()
                || transfer.received.size() != request.offset()) {
            return null;
        }
        transfer.received.writeBytes(piece.bytes());
        EncodedDescription description = null;
        if (transfer.received.size() < piece.total()) {
            queue.transfers.putFirst(request.id(), transfer); // finish it before others are begun
        } else {
            description = EncodedDescription.of(transfer.received.toByteArray());
            if (description == null
                    || description.hash() != transfer.hash
                    || !description.shortId().equals(request.id())) {
                transfer.received.reset(); // and try again after the timeout
                return null;
            }
            queue.transfers.remove(request.id());
            queue.progressNanos = nowNanos;
        }
        queue.dueNanos = nowNanos;
        inFlight.remove(new ContainerKey(node, request.id()));
        if (queue.transfers.isEmpty()) {
            queues.remove(node);
        }
        return description;
    }

    /// For each node from which descriptions are missing: how long none has arrived.
    Map<NodeId, Duration> waits(long nowNanos) {
        Map<NodeId, Duration> waits = new HashMap<>();
        queues.forEach(
                (node, queue) -> waits.put(node, Duration.ofNanos(nowNanos - queue.progressNanos)));
        return waits;
    }
}

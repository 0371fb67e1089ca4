// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// What a NAT does with the datagrams of one port behind it.
enum SimulatedNat {
    NONE,
    FULL_CONE,
    PORT_RESTRICTED,

    /// Like the previous kind, on a router that accepts unsolicited packets, as Linux does without
    /// a rule against them. Conntrack records them as a flow of the router's own. If the inside
    /// host then sends to their source, it gets another port until both have been silent for 30 s.
    ACCEPTING,
    SYMMETRIC;

    /// Whether two nodes behind such NATs can reach each other directly.
    boolean letsThrough(SimulatedNat other) {
        return isOpen() || other.isOpen() || (this != SYMMETRIC && other != SYMMETRIC);
    }

    private boolean isOpen() {
        return this == NONE || this == FULL_CONE;
    }

    private record Flow(int outsidePort, @Nullable Endpoint remote) {}

    /// One such NAT, with an address of its own.
    final class Router {
        private static final int FIRST_PORT = 40_000;
        private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(30);

        private final IpAddress address;
        private final LongSupplier nanoTime;
        private final Map<Object, Integer> ports = new HashMap<>();
        private final Set<Flow> contacted = new HashSet<>();

        /// When each unsolicited flow last saw a datagram.
        private final Map<Flow, Long> unasked = new HashMap<>();

        /// The flows that have a port of their own, and when they were used last.
        private final Map<Flow, Long> displaced = new HashMap<>();

        private int nextPort = FIRST_PORT;

        Router(IpAddress address, LongSupplier nanoTime) {
            this.address = address;
            this.nanoTime = nanoTime;
        }

        IpAddress address() {
            return address;
        }

        /// Forgets everything, and begins with other ports.
        void restart() {
            ports.clear();
            contacted.clear();
            nextPort += 1000;
        }

        private boolean isFresh(Map<Flow, Long> conversations, Flow which) {
            Long last = conversations.get(which);
            return last != null && nanoTime.getAsLong() - last < FORGET_NANOS;
        }

        /// The translated source of a datagram to this endpoint.
        Endpoint out(Endpoint to) {
            if (SimulatedNat.this == NONE) {
                return Endpoint.of(address, 51820);
            }
            Object mapping = SimulatedNat.this == SYMMETRIC ? to : "";
            int port = ports.computeIfAbsent(mapping, _ -> nextPort++);
            Flow conversation = new Flow(port, to);
            boolean isNew = !contacted.contains(conversation);
            if (isFresh(displaced, conversation) || (isNew && isFresh(unasked, conversation))) {
                displaced.put(conversation, nanoTime.getAsLong());
                port = ports.computeIfAbsent(conversation, _ -> nextPort++);
            }
            contacted.add(new Flow(port, to));
            return Endpoint.of(address, port);
        }

        /// Whether it lets a datagram in.
        boolean admits(@Nullable Endpoint from, Endpoint to) {
            return switch (SimulatedNat.this) {
                case NONE -> true;
                case FULL_CONE -> ports.containsValue(to.port());
                case PORT_RESTRICTED, SYMMETRIC -> contacted.contains(new Flow(to.port(), from));
                case ACCEPTING -> {
                    Flow conversation = new Flow(to.port(), from);
                    boolean asked = contacted.contains(conversation);
                    if (!asked) {
                        unasked.put(conversation, nanoTime.getAsLong());
                    }
                    yield asked;
                }
            };
        }
    }
}

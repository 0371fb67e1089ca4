// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.limit.PendingConnections;
import warren.net.limit.TokenBucket;

/// Finds the source of a connection, and limits how often each may connect. Thread-safe.
final class Sources {
    /// How many connections one source may open in a burst. This is enough for an office whose
    /// nodes share one address, and affordable because a TLS handshake takes only milliseconds.
    static final int BURST = 50;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final IpPrefix UNIQUE_LOCAL = IpPrefix.parse("fc00::/7");

    /// Sources are hashed to buckets to bound memory, so two may share one.
    private final TokenBucket[] buckets = new TokenBucket[4096];

    private final long seed = new SecureRandom().nextLong();

    Sources() {
        Arrays.setAll(buckets, _ -> new TokenBucket(BURST, INTERVAL_NANOS));
    }

    /// Returns the source that a connection counts against. `X-Forwarded-For` is trusted only if
    /// the peer has a loopback or private address. Only the header's last address is used, because
    /// the reverse proxy appended that address itself.
    ///
    /// @param forwardedFor the `X-Forwarded-For` header; empty if there is none
    static IpPrefix of(InetAddress peer, String forwardedFor) {
        IpAddress address = IpAddress.of(peer);
        if (peer.isLoopbackAddress()
                || peer.isSiteLocalAddress()
                || UNIQUE_LOCAL.contains(address)) {
            int last = Math.max(forwardedFor.lastIndexOf(','), forwardedFor.lastIndexOf(';'));
            try {
                // As an `InetAddress`, an IPv4-mapped address becomes IPv4.
                address =
                        IpAddress.of(
                                IpAddress.parse(forwardedFor.substring(last + 1).strip())
                                        .toInetAddress());
            } catch (IllegalArgumentException _) {
                // The header is missing or invalid, so the peer's own address is the source.
            }
        }
        return PendingConnections.source(address);
    }

    /// Counts a connection; false if it exceeds the limit.
    synchronized boolean admit(IpPrefix source, long nowNanos) {
        return buckets[(int) (hash(source) >>> 52)].take(nowNanos);
    }

    /// Hashes a source with a random seed. Use the high bits, which clients cannot predict.
    long hash(IpPrefix source) {
        return (source.address().high() ^ source.address().low() ^ seed) * 0x9e3779b97f4a7c15L;
    }
}

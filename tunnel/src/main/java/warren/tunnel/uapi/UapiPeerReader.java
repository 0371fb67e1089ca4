// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// Reads the lines of one peer in the response to `get=1`.
final class UapiPeerReader {
    private final PublicKey publicKey;
    private final ParsedPeers previous;
    private @Nullable PresharedKey presharedKey;
    private @Nullable Endpoint endpoint;
    private long handshakeSeconds;
    private long handshakeNanos;
    private long rxBytes;
    private long txBytes;
    private long keepalive;
    private final List<IpPrefix> allowedIps = new ArrayList<>();

    /// The lines that were skipped, and the lines without secrets that were parsed after them.
    private ParsedPeers.@Nullable Entry skipped;

    private final ByteArrayOutputStream parsed = new ByteArrayOutputStream(0);

    UapiPeerReader(PublicKey publicKey, ParsedPeers previous) {
        this.previous = previous;
        this.publicKey = publicKey;
    }

    boolean line(UapiKey key, UapiInput in) {
        if (key != UapiKey.PRESHARED_KEY && key != UapiKey.PRIVATE_KEY) {
            in.copyLineTo(parsed);
        }
        return switch (key) {
            case PRESHARED_KEY -> presharedKey(in);
            case ENDPOINT -> (endpoint = UapiValue.endpoint(in.value())) != null;
            case LAST_HANDSHAKE_TIME_SEC ->
                    (handshakeSeconds = number(in, Instant.MAX.getEpochSecond())) >= 0;
            case LAST_HANDSHAKE_TIME_NSEC -> (handshakeNanos = number(in, 999_999_999)) >= 0;
            case RX_BYTES -> (rxBytes = number(in, Long.MAX_VALUE)) >= 0;
            case TX_BYTES -> (txBytes = number(in, Long.MAX_VALUE)) >= 0;
            case PERSISTENT_KEEPALIVE_INTERVAL -> (keepalive = number(in, 0xffff)) >= 0;
            case ALLOWED_IP -> allowedIp(in);
            case PROTOCOL_VERSION,
                    PRIVATE_KEY,
                    LISTEN_PORT,
                    FWMARK,
                    REPLACE_PEERS,
                    PUBLIC_KEY,
                    REMOVE,
                    UPDATE_ONLY,
                    NEW_PUBLIC_KEY,
                    REPLACE_ALLOWED_IPS,
                    ERRNO ->
                    true;
        };
    }

    PeerState finish() {
        List<IpPrefix> prefixes =
                skipped != null && parsed.size() == 0
                        ? skipped.state().allowedIps()
                        : List.copyOf(allowedIps);
        if (skipped == null || parsed.size() > 0) {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            if (skipped != null) {
                text.writeBytes(skipped.text());
            }
            text.writeBytes(parsed.toByteArray());
            previous.put(
                    new ParsedPeers.Entry(
                            text.toByteArray(), state(PresharedKey.none(), prefixes)));
        }
        return state(Objects.requireNonNullElseGet(presharedKey, PresharedKey::none), prefixes);
    }

    private PeerState state(PresharedKey key, List<IpPrefix> prefixes) {
        boolean never = handshakeSeconds == 0 && handshakeNanos == 0;
        return new PeerState(
                publicKey,
                key,
                endpoint,
                never ? null : Instant.ofEpochSecond(handshakeSeconds, handshakeNanos),
                rxBytes,
                txBytes,
                (int) keepalive,
                prefixes);
    }

    /// Skips the next lines and takes their values, if they are those of the previous response.
    private void skipUnchanged(UapiInput in) {
        ParsedPeers.Entry entry = previous.get(publicKey);
        if (entry == null || skipped != null || parsed.size() > 0 || !in.skip(entry.text())) {
            return;
        }
        skipped = entry;
        PeerState state = entry.state();
        Instant handshake = Objects.requireNonNullElse(state.lastHandshake(), Instant.EPOCH);
        endpoint = state.endpoint();
        handshakeSeconds = handshake.getEpochSecond();
        handshakeNanos = handshake.getNano();
        rxBytes = state.rxBytes();
        txBytes = state.txBytes();
        keepalive = state.persistentKeepalive();
        allowedIps.addAll(state.allowedIps());
    }

    private boolean presharedKey(UapiInput in) {
        presharedKey = in.key32(PresharedKey::new);
        if (presharedKey != null) {
            skipUnchanged(in);
        }
        return presharedKey != null;
    }

    private boolean allowedIp(UapiInput in) {
        IpPrefix prefix = UapiValue.prefix(in.value());
        if (prefix != null) {
            allowedIps.add(prefix);
        }
        return prefix != null;
    }

    private static long number(UapiInput in, long max) {
        return UapiValue.number(in.value(), max);
    }
}

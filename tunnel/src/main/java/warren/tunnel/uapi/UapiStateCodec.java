// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.InterfaceState;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Writes and reads the response to `get=1`: the tunnel's lines, then those of each peer, which
/// start with `public_key`. Reading skips unknown names, for compatibility with newer tunnels.
final class UapiStateCodec {
    private UapiStateCodec() {}

    /// Writes the state's lines, without the closing `errno`.
    static void write(InterfaceState state, UapiOutput out) {
        if (state.privateKey() != null) {
            out.key32(UapiKey.PRIVATE_KEY, state.privateKey().toBytes());
        }
        if (state.listenPort() != 0) {
            out.line(UapiKey.LISTEN_PORT, state.listenPort());
        }
        if (state.fwmark() != 0) {
            out.line(UapiKey.FWMARK, Integer.toUnsignedLong(state.fwmark()));
        }
        for (PeerState peer : state.peers()) {
            write(peer, out);
        }
    }

    private static void write(PeerState peer, UapiOutput out) {
        out.key32(UapiKey.PUBLIC_KEY, peer.publicKey().toBytes());
        out.key32(UapiKey.PRESHARED_KEY, peer.presharedKey().toBytes());
        out.line(UapiKey.PROTOCOL_VERSION, 1);
        if (peer.endpoint() != null) {
            out.line(UapiKey.ENDPOINT, peer.endpoint().toString());
        }
        Instant handshake = peer.lastHandshake() == null ? Instant.EPOCH : peer.lastHandshake();
        out.line(UapiKey.LAST_HANDSHAKE_TIME_SEC, handshake.getEpochSecond());
        out.line(UapiKey.LAST_HANDSHAKE_TIME_NSEC, handshake.getNano());
        out.line(UapiKey.TX_BYTES, peer.txBytes());
        out.line(UapiKey.RX_BYTES, peer.rxBytes());
        out.line(UapiKey.PERSISTENT_KEEPALIVE_INTERVAL, peer.persistentKeepalive());
        for (IpPrefix prefix : peer.allowedIps()) {
            out.line(UapiKey.ALLOWED_IP, prefix.toString());
        }
    }

    /// Reads one response up to its blank line.
    ///
    /// @param operation the request's name in errors, such as `get /var/run/wireguard/wg0.sock`
    /// @param previous the peers of the previous response, which this call updates
    /// @throws UapiException if the tunnel answered with an error
    /// @throws IOException if the response is truncated or invalid
    static InterfaceState read(UapiInput in, String operation, ParsedPeers previous)
            throws IOException {
        Reader reader = new Reader(previous);
        while (true) {
            switch (in.next()) {
                case LINE -> {
                    if (!in.isPair() || !reader.line(in)) {
                        throw new IOException("UAPI " + operation + ": the answer is malformed");
                    }
                }
                case BLANK -> {
                    return reader.finish(operation);
                }
                case END, CUT ->
                        throw new IOException("UAPI " + operation + ": the device hung up");
                case TOO_LONG ->
                        throw new IOException("UAPI " + operation + ": a line is too long");
            }
            if (in.consumed() > UapiLimits.RESPONSE_BYTES) {
                throw new IOException("UAPI " + operation + ": the answer is too long");
            }
        }
    }

    /// The part of a response read so far.
    private static final class Reader {
        private final ParsedPeers previous;
        private @Nullable PrivateKey privateKey;
        private int listenPort;
        private int fwmark;
        private final List<PeerState> peers = new ArrayList<>();
        private @Nullable UapiPeerReader peer;
        private long errno = -1;

        Reader(ParsedPeers previous) {
            this.previous = previous;
        }

        /// Reads a line; false if its value is invalid.
        boolean line(UapiInput in) {
            UapiKey key = in.key();
            if (key == null) {
                return true;
            }
            if (key == UapiKey.PUBLIC_KEY) {
                return startPeer(in);
            }
            if (key == UapiKey.ERRNO) {
                String value = in.value();
                errno =
                        UapiValue.number(
                                value.startsWith("-") ? value.substring(1) : value,
                                Integer.MAX_VALUE);
                return errno >= 0;
            }
            return peer == null ? interfaceLine(key, in) : peer.line(key, in);
        }

        InterfaceState finish(String operation) throws IOException {
            if (errno < 0) {
                throw new IOException("UAPI " + operation + ": the answer has no errno");
            }
            if (errno > 0) {
                throw new UapiException(operation, (int) errno);
            }
            endPeer();
            if (peers.stream().map(PeerState::publicKey).distinct().count() != peers.size()) {
                throw new IOException("UAPI " + operation + ": the answer has a peer twice");
            }
            previous.retain(peers);
            return new InterfaceState(privateKey, listenPort, fwmark, peers);
        }

        private boolean startPeer(UapiInput in) {
            endPeer();
            byte[] key = in.key32();
            peer = key == null ? null : new UapiPeerReader(new PublicKey(key), previous);
            return key != null;
        }

        private void endPeer() {
            if (peer != null) {
                peers.add(peer.finish());
            }
        }

        private boolean interfaceLine(UapiKey key, UapiInput in) {
            if (key == UapiKey.PRIVATE_KEY) {
                privateKey = in.key32(PrivateKey::new);
                return privateKey != null;
            }
            if (key == UapiKey.LISTEN_PORT) {
                listenPort = (int) UapiValue.number(in.value(), 0xffff);
                return listenPort >= 0;
            }
            if (key == UapiKey.FWMARK) {
                long mark = UapiValue.number(in.value(), 0xffff_ffffL);
                fwmark = (int) mark;
                return mark >= 0;
            }
            return true;
        }
    }
}

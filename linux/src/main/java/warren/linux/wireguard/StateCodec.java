// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.GenericFamily;
import warren.linux.netlink.Malformed;
import warren.linux.netlink.PayloadReader;
import warren.net.Endpoint;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Reads a tunnel from the messages of a dump, `WG_CMD_GET_DEVICE`. The first message describes the
/// tunnel, and later ones may repeat that. A peer whose allowed IPs did not fit continues in the
/// next message, which has its key and the rest of them. Not thread-safe: used for one dump only.
final class StateCodec {
    private @Nullable PrivateKey privateKey;
    private int listenPort;
    private int fwmark;
    private final Map<PublicKey, Peer> peers = new LinkedHashMap<>();

    /// One peer while it is read.
    private static final class Peer {
        private @Nullable PublicKey publicKey;
        private PresharedKey presharedKey = PresharedKey.none();
        private @Nullable Endpoint endpoint;
        private @Nullable Instant lastHandshake;
        private long rxBytes;
        private long txBytes;
        private int persistentKeepalive;
        private final List<IpPrefix> allowedIps = new ArrayList<>();
    }

    /// Reads the next message. If its reader then reports it as malformed, discard the dump.
    void read(PayloadReader message) {
        for (AttributeReader a = GenericFamily.attributes(message); a.next(); ) {
            switch (a.type()) {
                case WireguardConstants.WGDEVICE_A_PRIVATE_KEY -> {
                    byte[] key = key(a);
                    privateKey = key == null ? null : new PrivateKey(key);
                }
                case WireguardConstants.WGDEVICE_A_LISTEN_PORT -> listenPort = a.u16();
                case WireguardConstants.WGDEVICE_A_FWMARK -> fwmark = a.u32();
                case WireguardConstants.WGDEVICE_A_PEERS -> peers(a.nested());
                default -> {}
            }
        }
    }

    private void peers(AttributeReader list) {
        while (list.next()) {
            Peer peer = new Peer();
            for (AttributeReader a = list.nested(); a.next(); ) {
                read(peer, a);
            }
            Peer begun = peer.publicKey == null ? null : peers.putIfAbsent(peer.publicKey, peer);
            if (begun != null) {
                begun.allowedIps.addAll(peer.allowedIps);
            }
        }
    }

    private static void read(Peer peer, AttributeReader a) {
        switch (a.type()) {
            case WireguardConstants.WGPEER_A_PUBLIC_KEY -> {
                byte[] key = key(a);
                peer.publicKey = key == null ? null : new PublicKey(key);
            }
            case WireguardConstants.WGPEER_A_PRESHARED_KEY -> {
                byte[] key = key(a);
                peer.presharedKey = key == null ? PresharedKey.none() : new PresharedKey(key);
            }
            case WireguardConstants.WGPEER_A_ENDPOINT -> peer.endpoint = SocketAddress.decode(a);
            case WireguardConstants.WGPEER_A_LAST_HANDSHAKE_TIME -> peer.lastHandshake = time(a);
            case WireguardConstants.WGPEER_A_RX_BYTES -> peer.rxBytes = a.u64();
            case WireguardConstants.WGPEER_A_TX_BYTES -> peer.txBytes = a.u64();
            case WireguardConstants.WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL ->
                    peer.persistentKeepalive = a.u16();
            case WireguardConstants.WGPEER_A_ALLOWEDIPS -> {
                for (AttributeReader list = a.nested(); list.next(); ) {
                    IpPrefix prefix = prefix(list);
                    if (prefix != null) {
                        peer.allowedIps.add(prefix);
                    }
                }
            }
            default -> {}
        }
    }

    private static byte @Nullable [] key(AttributeReader a) {
        if (a.valueLength() != WireguardConstants.WG_KEY_LEN) {
            a.fail(Malformed.VALUE_LENGTH);
        }
        return a.malformed() == null ? a.bytes() : null;
    }

    /// `struct __kernel_timespec`: seconds and nanoseconds, 64 bits each; both 0 for never.
    private static @Nullable Instant time(AttributeReader a) {
        PayloadReader in = a.structure();
        long seconds = in.field64();
        long nanos = in.field64();
        try {
            return seconds == 0 && nanos == 0 ? null : Instant.ofEpochSecond(seconds, nanos);
        } catch (DateTimeException | ArithmeticException _) {
            a.fail(Malformed.VALUE);
            return null;
        }
    }

    private static @Nullable IpPrefix prefix(AttributeReader entry) {
        int family = 0;
        int length = -1;
        IpAddress address = null;
        for (AttributeReader a = entry.nested(); a.next(); ) {
            switch (a.type()) {
                case WireguardConstants.WGALLOWEDIP_A_FAMILY -> family = a.u16();
                case WireguardConstants.WGALLOWEDIP_A_IPADDR -> address = a.address();
                case WireguardConstants.WGALLOWEDIP_A_CIDR_MASK -> length = a.u8();
                default -> {}
            }
        }
        if (address == null || length < 0 || length > address.bits() || !isOf(family, address)) {
            entry.fail(Malformed.VALUE);
            return null;
        }
        return new IpPrefix(address, length);
    }

    private static boolean isOf(int family, IpAddress address) {
        return family == (address.isV4() ? SocketCalls.AF_INET : SocketCalls.AF_INET6);
    }

    /// The tunnel, after the last message.
    InterfaceState state() {
        List<PeerState> all = new ArrayList<>();
        peers.forEach(
                (key, peer) ->
                        all.add(
                                new PeerState(
                                        key,
                                        peer.presharedKey,
                                        peer.endpoint,
                                        peer.lastHandshake,
                                        peer.rxBytes,
                                        peer.txBytes,
                                        peer.persistentKeepalive,
                                        peer.allowedIps)));
        return new InterfaceState(privateKey, listenPort, fwmark, all);
    }
}

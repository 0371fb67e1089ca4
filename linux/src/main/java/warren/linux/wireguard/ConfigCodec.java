// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import warren.linux.libc.SocketCalls;
import warren.linux.netlink.GenericFamily;
import warren.linux.netlink.PayloadWriter;
import warren.net.InterfaceConfig;
import warren.net.IpPrefix;
import warren.net.PeerConfig;

/// A change to a tunnel as requests `WG_CMD_SET_DEVICE`. The attributes are described at the top of
/// `include/uapi/linux/wireguard.h`.
///
/// The list of peers is one attribute, of 65,535 bytes at most, so a large change takes several
/// requests: the first has the tunnel attributes, and a peer that does not fit continues in the
/// next with the rest of its allowed IPs.
final class ConfigCodec {
    /// The size limit for the peers of one request, as estimated by [#cost].
    static final int MAX_BYTES = 60_000;

    /// All attributes of a peer except allowed IPs, rounded up from 120 bytes.
    private static final int PEER_BYTES = 128;

    /// An IPv6 prefix: four headers, a family, 16 bytes of address and a length.
    private static final int PREFIX_BYTES = 4 + 4 + 4 + 4 + 4 + 16 + 4;

    private ConfigCodec() {}

    /// The payloads of the requests that make the change, in order.
    ///
    /// @param change without removals of single allowed IPs, which older kernels do not support
    static List<PayloadWriter> encode(String interfaceName, InterfaceConfig change) {
        List<PayloadWriter> requests = new ArrayList<>();
        for (InterfaceConfig part : split(change)) {
            requests.add(request(interfaceName, part));
        }
        return requests;
    }

    /// The same change in parts that fit a request each.
    static List<InterfaceConfig> split(InterfaceConfig change) {
        List<InterfaceConfig> parts = new ArrayList<>();
        InterfaceConfig settings = change;
        List<PeerConfig> peers = new ArrayList<>();
        int room = MAX_BYTES;
        for (PeerConfig peer : change.peers()) {
            PeerConfig rest = peer;
            while (cost(rest) > room) {
                int fitting = (room - PEER_BYTES) / PREFIX_BYTES;
                if (fitting > 0) {
                    List<IpPrefix> all = rest.allowedIps().added();
                    peers.add(withAllowedIps(rest, all.subList(0, fitting)));
                    rest =
                            PeerConfig.of(peer.publicKey())
                                    .updatingOnly()
                                    .changingAllowedIps(
                                            List.of(), all.subList(fitting, all.size()));
                }
                parts.add(settings.withPeers(peers));
                settings = InterfaceConfig.unchanged();
                peers = new ArrayList<>();
                room = MAX_BYTES;
            }
            peers.add(rest);
            room -= cost(rest);
        }
        parts.add(settings.withPeers(peers));
        return parts;
    }

    private static int cost(PeerConfig peer) {
        return PEER_BYTES + peer.allowedIps().added().size() * PREFIX_BYTES;
    }

    private static PeerConfig withAllowedIps(PeerConfig peer, List<IpPrefix> some) {
        return peer.allowedIps().replace()
                ? peer.withAllowedIps(some)
                : peer.changingAllowedIps(List.of(), some);
    }

    private static PayloadWriter request(String interfaceName, InterfaceConfig part) {
        PayloadWriter out =
                GenericFamily.header(
                                WireguardConstants.WG_CMD_SET_DEVICE,
                                WireguardConstants.WG_GENL_VERSION)
                        .string(WireguardConstants.WGDEVICE_A_IFNAME, interfaceName);
        if (part.privateKey() != null) {
            secret(out, WireguardConstants.WGDEVICE_A_PRIVATE_KEY, part.privateKey().toBytes());
        }
        if (part.listenPort() != null) {
            out.u16(WireguardConstants.WGDEVICE_A_LISTEN_PORT, part.listenPort());
        }
        if (part.fwmark() != null) {
            out.u32(WireguardConstants.WGDEVICE_A_FWMARK, part.fwmark());
        }
        if (part.replacePeers()) {
            out.u32(
                    WireguardConstants.WGDEVICE_A_FLAGS,
                    WireguardConstants.WGDEVICE_F_REPLACE_PEERS);
        }
        if (!part.peers().isEmpty()) {
            out.nested(
                    WireguardConstants.WGDEVICE_A_PEERS,
                    list -> part.peers().forEach(peer -> list.nested(0, one -> peer(one, peer))));
        }
        return out;
    }

    private static void secret(PayloadWriter out, int type, byte[] key) {
        out.bytes(type, key);
        Arrays.fill(key, (byte) 0);
    }

    private static void peer(PayloadWriter out, PeerConfig peer) {
        out.bytes(WireguardConstants.WGPEER_A_PUBLIC_KEY, peer.publicKey().toBytes());
        if (peer.presharedKey() != null) {
            secret(out, WireguardConstants.WGPEER_A_PRESHARED_KEY, peer.presharedKey().toBytes());
        }
        if (peer.endpoint() != null) {
            out.bytes(WireguardConstants.WGPEER_A_ENDPOINT, SocketAddress.encode(peer.endpoint()));
        }
        if (peer.persistentKeepalive() != null) {
            out.u16(
                    WireguardConstants.WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL,
                    peer.persistentKeepalive());
        }
        int flags = flags(peer);
        if (flags != 0) {
            out.u32(WireguardConstants.WGPEER_A_FLAGS, flags);
        }
        if (!peer.allowedIps().added().isEmpty()) {
            out.nested(
                    WireguardConstants.WGPEER_A_ALLOWEDIPS,
                    list ->
                            peer.allowedIps()
                                    .added()
                                    .forEach(ip -> list.nested(0, a -> prefix(a, ip))));
        }
    }

    private static int flags(PeerConfig peer) {
        return (peer.remove() ? WireguardConstants.WGPEER_F_REMOVE_ME : 0)
                | (peer.allowedIps().replace() ? WireguardConstants.WGPEER_F_REPLACE_ALLOWEDIPS : 0)
                | (peer.updateOnly() ? WireguardConstants.WGPEER_F_UPDATE_ONLY : 0);
    }

    private static void prefix(PayloadWriter out, IpPrefix prefix) {
        boolean v4 = prefix.address().isV4();
        out.u16(
                        WireguardConstants.WGALLOWEDIP_A_FAMILY,
                        v4 ? SocketCalls.AF_INET : SocketCalls.AF_INET6)
                .bytes(WireguardConstants.WGALLOWEDIP_A_IPADDR, prefix.address().toBytes())
                .u8(WireguardConstants.WGALLOWEDIP_A_CIDR_MASK, prefix.length());
    }
}

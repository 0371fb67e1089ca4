// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import warren.agent.machine.device.Device;
import warren.agent.machine.device.LastEndpoints;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Plans the peers of the interface for devices. Confined to the reconcile loop.
///
/// Normally a device starts the handshakes and sends the keepalives. But an idle device does not
/// notice that the gateway has lost their session, as in a reboot. The gateway then restores the
/// device's last endpoint and turns on its own keepalive, which makes WireGuard start a handshake.
public final class GatewayPeers {
    /// How long the gateway tries to restore a lost session. After this time the device's old
    /// session has expired, so the device starts a handshake itself.
    private static final long RECONNECT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final int KEEPALIVE_SECONDS = 25;

    private final LastEndpoints endpoints;

    /// When each device that has a last endpoint was first seen without a handshake.
    private Map<PublicKey, Long> lostNanos = Map.of();

    public GatewayPeers(LastEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    public List<PeerConfig> changes(List<Device> wanted, List<PeerState> actual, long nowNanos) {
        Map<PublicKey, PeerState> unwanted = new HashMap<>();
        actual.forEach(peer -> unwanted.put(peer.publicKey(), peer));
        Map<PublicKey, Long> lost = new HashMap<>();
        List<PeerConfig> changes = new ArrayList<>();
        for (Device device : wanted) {
            PublicKey key = device.publicKey();
            PeerState peer = unwanted.remove(key);
            Endpoint last = endpoints.of(device);
            int keepalive = 0;
            if (last != null && (peer == null || peer.lastHandshake() == null)) {
                long sinceNanos = peer == null ? nowNanos : lostNanos.getOrDefault(key, nowNanos);
                lost.put(key, sinceNanos);
                keepalive = nowNanos - sinceNanos < RECONNECT_NANOS ? KEEPALIVE_SECONDS : 0;
            }
            List<IpPrefix> allowed = List.of(IpPrefix.of(device.address()));
            PeerConfig config =
                    PeerConfig.of(key)
                            .withPresharedKey(device.presharedKey())
                            .withAllowedIps(allowed)
                            .withPersistentKeepalive(keepalive);
            if (last != null && (peer == null || peer.endpoint() == null)) {
                changes.add(config.withEndpoint(last));
            } else if (peer == null
                    || !peer.allowedIps().equals(allowed)
                    || !peer.presharedKey().equals(device.presharedKey())
                    || peer.persistentKeepalive() != keepalive) {
                changes.add(config);
            }
        }
        lostNanos = lost;
        unwanted.keySet().forEach(key -> changes.add(PeerConfig.removal(key)));
        return changes;
    }
}

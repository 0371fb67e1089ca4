// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.PeerConfig;
import warren.net.PeerState;

/// Gives a new WireGuard tunnel the key, port and peers of the one that it replaces. Sessions
/// cannot be copied, so it starts a handshake with each peer that had one.
final class InterfaceTransfer {

    /// How long the new tunnel tries to bind the port, which the old process holds until it exits.
    private static final long PORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_MILLIS = 20;

    private InterfaceTransfer() {}

    static void restore(InterfaceState state, Tunnel target) throws IOException {
        InterfaceConfig config = config(state, Instant.now());
        long begin = System.nanoTime();
        while (true) {
            try {
                target.apply(config);
                return;
            } catch (IOException e) {
                if (System.nanoTime() - begin > PORT_NANOS) {
                    throw e;
                }
                pause();
            }
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        }
    }

    private static InterfaceConfig config(InterfaceState state, Instant now) {
        List<PeerConfig> peers = state.peers().stream().map(peer -> config(peer, now)).toList();
        InterfaceConfig config =
                InterfaceConfig.unchanged()
                        .withListenPort(state.listenPort())
                        .withFwmark(state.fwmark())
                        .withPeers(peers);
        return state.privateKey() == null ? config : config.withPrivateKey(state.privateKey());
    }

    private static PeerConfig config(PeerState peer, Instant now) {
        PeerConfig config =
                PeerConfig.of(peer.publicKey())
                        .withPresharedKey(peer.presharedKey())
                        .withAllowedIps(peer.allowedIps())
                        .withPersistentKeepalive(
                                PeerState.isFresh(peer.lastHandshake(), now)
                                        ? PeerPlan.WAKING_KEEPALIVE
                                        : peer.persistentKeepalive());
        return peer.endpoint() == null ? config : config.withEndpoint(peer.endpoint());
    }
}

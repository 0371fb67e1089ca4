// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PublicKey;

/// What WireGuard last reported about each device. Thread-safe.
public final class DeviceSessions {
    /// @param endpoint null if it is unknown
    /// @param handshake null if there was none
    public record Session(
            @Nullable Endpoint endpoint, @Nullable Instant handshake, long rxBytes, long txBytes) {
        static final Session NONE = new Session(null, null, 0, 0);

        static Session of(PeerState peer) {
            return new Session(
                    peer.endpoint(), peer.lastHandshake(), peer.rxBytes(), peer.txBytes());
        }

        public boolean isConnected(Instant now) {
            return PeerState.isFresh(handshake, now);
        }

        public @Nullable Long ageSeconds(Instant now) {
            return handshake == null
                    ? null
                    : (Long) Math.max(0, Duration.between(handshake, now).toSeconds());
        }
    }

    private volatile Map<PublicKey, Session> byKey = Map.of();

    public Session of(Device device) {
        return byKey.getOrDefault(device.publicKey(), Session.NONE);
    }

    public void update(List<PeerState> peers) {
        byKey =
                peers.stream()
                        .collect(Collectors.toUnmodifiableMap(PeerState::publicKey, Session::of));
    }
}

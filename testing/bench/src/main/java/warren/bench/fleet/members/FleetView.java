// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.MemberState;
import warren.control.Message;
import warren.net.PublicKey;

/// What the running simulated members know of the real node.
///
/// @param seeAlive how many list it as alive
/// @param seeDead how many list it as dead
/// @param key its WireGuard key in base64, if all of their tunnels have the same; otherwise null
/// @param realNodeDeaths how often a member has declared it dead
/// @param falseDeaths how often a member has declared a running simulated member dead
/// @param datagramsPerSecond how many they sent each other in the last second of their clock
/// @param clockMillis the time on their clock, which starts at 0
/// @param lagMillis how far their clock has fallen behind real time
public record FleetView(
        int running,
        int seeAlive,
        int seeDead,
        @Nullable String key,
        long realNodeDeaths,
        long falseDeaths,
        long datagramsPerSecond,
        long clockMillis,
        long lagMillis)
        implements Message {

    /// One member's view. The fields are null while it does not know the real node.
    record Peer(@Nullable MemberState state, @Nullable PublicKey key) {}

    static FleetView of(
            int running,
            List<Peer> peers,
            long realNodeDeaths,
            long falseDeaths,
            long datagramsPerSecond,
            EventLoop loop) {
        PublicKey key = peers.isEmpty() ? null : peers.getFirst().key;
        boolean agreed = peers.stream().allMatch(it -> Objects.equals(it.key, key));
        return new FleetView(
                running,
                count(peers, MemberState.ALIVE),
                count(peers, MemberState.DEAD),
                key != null && agreed ? key.toBase64() : null,
                realNodeDeaths,
                falseDeaths,
                datagramsPerSecond,
                TimeUnit.NANOSECONDS.toMillis(loop.now()),
                TimeUnit.NANOSECONDS.toMillis(loop.lagNanos()));
    }

    private static int count(List<Peer> peers, MemberState state) {
        return (int) peers.stream().filter(it -> it.state == state).count();
    }
}

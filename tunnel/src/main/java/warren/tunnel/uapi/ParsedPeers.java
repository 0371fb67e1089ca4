// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.net.PeerState;
import warren.net.PublicKey;

/// The peers of the previous response to `get=1`, as text and as parsed values. Most peers of a
/// large cluster are idle, so a client that polls can skip their unchanged lines. Holds no secret
/// key. Not thread-safe.
public final class ParsedPeers {
    /// @param text the lines after the peer's keys; never changed
    /// @param state what those lines say, without the preshared key
    @SuppressWarnings("ArrayRecordComponent") // entries are not compared
    record Entry(byte[] text, PeerState state) {}

    private final Map<PublicKey, Entry> entries = new HashMap<>();

    /// Starts without peers.
    public ParsedPeers() {}

    @Nullable Entry get(PublicKey key) {
        return entries.get(key);
    }

    void put(Entry entry) {
        entries.put(entry.state.publicKey(), entry);
    }

    /// Forgets the peers that the device no longer has.
    void retain(List<PeerState> peers) {
        if (entries.size() > peers.size()) {
            entries.keySet()
                    .retainAll(
                            peers.stream().map(PeerState::publicKey).collect(Collectors.toSet()));
        }
    }
}

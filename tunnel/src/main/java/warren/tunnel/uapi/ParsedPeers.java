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
    private static final long KEY_LINE_BYTES = "public_key=\n".length() + 64L;

    /// @param text the lines after the peer's keys; never changed
    /// @param state what those lines say, without the preshared key
    @SuppressWarnings("ArrayRecordComponent") // entries are not compared
    record Entry(byte[] text, PeerState state) {}

    private final Map<PublicKey, Entry> entries = new HashMap<>();

    /// How long a response with all entries would be.
    private long bytes;

    /// Starts without peers.
    public ParsedPeers() {}

    @Nullable Entry get(PublicKey key) {
        return entries.get(key);
    }

    void put(Entry entry) {
        Entry replaced = entries.put(entry.state.publicKey(), entry);
        bytes += size(entry) - (replaced == null ? 0 : size(replaced));
        if (bytes > UapiLimits.RESPONSE_BYTES) { // only a series of false responses gets here
            entries.clear();
            bytes = 0;
        }
    }

    private static long size(Entry entry) {
        return KEY_LINE_BYTES + entry.text.length;
    }

    /// Forgets the peers that the tunnel no longer has.
    void retain(List<PeerState> peers) {
        if (entries.size() > peers.size()) {
            entries.keySet()
                    .retainAll(
                            peers.stream().map(PeerState::publicKey).collect(Collectors.toSet()));
            bytes = entries.values().stream().mapToLong(ParsedPeers::size).sum();
        }
    }
}

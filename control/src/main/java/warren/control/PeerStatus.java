// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One other node, as `warren peers` shows it.
///
/// @param name the node's name
/// @param id its id in hex
/// @param address its address in the tunnel
/// @param publicKey its WireGuard key in base64
/// @param state `alive`, `suspect`, `dead` or `left`
/// @param endpoint the address to which WireGuard sends now; null if unknown
/// @param lastHandshakeSeconds age of the newest handshake; null if there was none
/// @param rxBytes bytes received from it, encrypted, as `wg show` counts them
/// @param txBytes bytes sent to it, likewise
/// @param mtu the largest packet that the tunnel carries to it
/// @param blocks the prefixes of the overlay network it owns
/// @param version its release; null if unknown
/// @param capabilities the optional protocol features it advertises
/// @param problems what it sent recently that this node cannot read, one sentence each
/// @param forgetAfterSeconds the timeout of an ephemeral peer; null for a permanent one
/// @param acceptsWebSocket whether the peer is an entry point
/// @param worker null for an admin
public record PeerStatus(
        String name,
        String id,
        String address,
        String publicKey,
        String state,
        @Nullable String endpoint,
        @Nullable Long lastHandshakeSeconds,
        long rxBytes,
        long txBytes,
        int mtu,
        List<String> blocks,
        @Nullable String version,
        List<String> capabilities,
        List<String> problems,
        PathInfo pathInfo,
        @Nullable Long forgetAfterSeconds,
        boolean acceptsWebSocket,
        @Nullable WorkerRights worker)
        implements Message {
    public PeerStatus {
        capabilities = List.copyOf(capabilities);
        problems = List.copyOf(problems);
        blocks = List.copyOf(blocks);
    }

    @Derived(5)
    public String path() {
        return pathInfo.text();
    }

    @Derived(16)
    public boolean ephemeral() {
        return forgetAfterSeconds != null;
    }
}

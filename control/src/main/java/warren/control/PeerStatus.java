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
/// @param path `direct`, `relayed by NAME`, `websocket`, `websocket, relayed by NAME`, `vxlan`
///     or `none`
/// @param endpoint the address to which WireGuard sends now; null if unknown
/// @param lastHandshakeSeconds age of the newest handshake; null if there was none
/// @param rxBytes bytes received from it, encrypted, as `wg show` counts them
/// @param txBytes bytes sent to it, likewise
/// @param mtu the largest packet that the tunnel carries to it
/// @param blocks the prefixes of the overlay network it owns
/// @param version its release; null if unknown, as before 0.1.0
/// @param capabilities the optional protocol features it advertises
/// @param problems what it sent recently that this node cannot read, one sentence each
public record PeerStatus(
        String name,
        String id,
        String address,
        String publicKey,
        String state,
        String path,
        @Nullable String endpoint,
        @Nullable Long lastHandshakeSeconds,
        long rxBytes,
        long txBytes,
        int mtu,
        List<String> blocks,
        @Nullable String version,
        List<String> capabilities,
        List<String> problems)
        implements Message {
    public PeerStatus(
            String name,
            String id,
            String address,
            String publicKey,
            String state,
            String path,
            @Nullable String endpoint,
            @Nullable Long lastHandshakeSeconds,
            long rxBytes,
            long txBytes,
            int mtu,
            List<String> blocks) {
        this(
                name,
                id,
                address,
                publicKey,
                state,
                path,
                endpoint,
                lastHandshakeSeconds,
                rxBytes,
                txBytes,
                mtu,
                blocks,
                null,
                List.of(),
                List.of());
    }

    public PeerStatus {
        capabilities = List.copyOf(capabilities);
        problems = List.copyOf(problems);
        blocks = List.copyOf(blocks);
    }
}

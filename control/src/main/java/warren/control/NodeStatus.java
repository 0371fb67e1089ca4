// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// This node, as `warren status` shows it.
///
/// @param name the node's name
/// @param id the node's id in hex
/// @param address its address in the tunnel
/// @param publicKey its WireGuard key in base64
/// @param tunnel `kernel` or `userspace`
/// @param blocks the prefixes of the overlay network it owns
/// @param endpoints the addresses at which others try to reach it
/// @param version its release; null if unknown
/// @param capabilities the optional protocol features it advertises
/// @param worker null for an admin
public record NodeStatus(
        String name,
        String id,
        String address,
        String publicKey,
        String tunnel,
        List<String> blocks,
        List<String> endpoints,
        @Nullable String version,
        List<String> capabilities,
        @Nullable WorkerRights worker)
        implements Message {
    public NodeStatus {
        capabilities = List.copyOf(capabilities);
        blocks = List.copyOf(blocks);
        endpoints = List.copyOf(endpoints);
    }
}

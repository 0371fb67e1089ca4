// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// The response to `warren ping`: the path to a node.
///
/// @param path as in [PeerStatus]
/// @param endpoint the address to which WireGuard sends now; null if unknown
/// @param mtu the largest packet that the tunnel carries to the node
/// @param hops the end-to-end path first, then each leg if it is relayed
public record PingReport(
        String name, String path, @Nullable String endpoint, int mtu, List<Hop> hops)
        implements Message {
    public PingReport {
        hops = List.copyOf(hops);
    }

    /// The round-trip times between two nodes.
    ///
    /// @param micros of each reply, in order; lost replies are omitted
    public record Hop(String from, String to, int sent, List<Long> micros) {
        public Hop {
            from = Printable.of(from);
            to = Printable.of(to);
            micros = List.copyOf(micros);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// The response to `warren ping`: the path to a node.
///
/// @param endpoint the address to which WireGuard sends now; null if unknown
/// @param mtu the largest packet that the tunnel carries to the node
/// @param hops the end-to-end path first, then each leg if it is relayed
/// @param diagnosis a fault of a path that answers, such as a long round trip; null if it has none
public record PingReport(
        String name,
        @Nullable String endpoint,
        int mtu,
        List<Hop> hops,
        PathInfo pathInfo,
        @Nullable Diagnosis diagnosis)
        implements Message {
    public PingReport {
        hops = List.copyOf(hops);
    }

    @Derived(1)
    public String path() {
        return pathInfo.text();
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

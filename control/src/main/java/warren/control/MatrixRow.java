// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// One node's paths to some of its peers, and the problems that its local checks found.
public record MatrixRow(String id, List<Cell> cells, List<Finding> findings) implements Message {
    /// A row must fit in one datagram.
    private static final int MAX_FINDINGS = 4;

    public MatrixRow {
        cells = cells.stream().limit(MatrixRequest.MAX_NODES).toList();
        findings = findings.stream().limit(MAX_FINDINGS).toList();
    }

    /// @param id the peer's ID
    /// @param down whether the peer is dead or has stopped answering
    /// @param micros the gossip round-trip time; null if not measured
    /// @param pathInfo has the kind `NONE` on an idle pair
    public record Cell(String id, boolean down, @Nullable Long micros, PathInfo pathInfo) {
        public Cell {
            id = Printable.of(id);
        }

        @Derived(1)
        public String path() {
            return pathInfo.text();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// Selects part of the connectivity matrix.
///
/// @param rows the IDs of the nodes to ask
/// @param columns the IDs of the peers that they report on
public record MatrixRequest(List<String> rows, List<String> columns) implements Message {
    /// The limit for rows and for columns.
    public static final int MAX_NODES = 16;

    public MatrixRequest {
        rows = List.copyOf(rows);
        columns = List.copyOf(columns);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.Message;
import warren.control.json.Inline;

/// A [MatrixRow] whose cells have their paths as data.
public record RowDetail(String id, List<CellDetail> cells, List<Finding> findings)
        implements Message {
    public RowDetail {
        cells = cells.stream().limit(MatrixRequest.MAX_NODES).toList();
        findings = new MatrixRow(id, List.of(), findings).findings(); // limits their number
    }

    /// The path from the row's node to one peer.
    public record CellDetail(@Inline MatrixRow.Cell cell, @Nullable PathInfo pathInfo) {
        @Override
        public PathInfo pathInfo() {
            return PathInfo.orParse(pathInfo, cell.path());
        }
    }

    public MatrixRow row() {
        return new MatrixRow(id, cells.stream().map(CellDetail::cell).toList(), findings);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// What `warren connections` shows.
///
/// @param connections sorted by client, server and port
public record ConnectionReport(List<ConnectionSummary> connections, List<MissingNode> missing)
        implements Message {}

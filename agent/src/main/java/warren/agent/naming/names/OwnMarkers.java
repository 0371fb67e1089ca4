// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;

/// What this node publishes besides the names that its engines report. Immutable.
///
/// @param unaddressed the names that belong to no address
record OwnMarkers(List<String> unaddressed) {
    static final OwnMarkers NONE = new OwnMarkers(List.of());
}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The response to `warren access set` and `warren access remove`.
///
/// @param unconfirmed the nodes that have not confirmed that they enforce the change
/// @param warnings why the rule may not do what the user expects
public record AccessChange(
        @Inline NetworkRule rule, List<NodeRef> unconfirmed, List<String> warnings)
        implements Message {}

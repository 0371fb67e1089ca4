// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// An entry of `warren access list`.
///
/// @param allow null if the rule has just been removed
/// @param matches how many containers and devices have the name now; null for `*`
public record NetworkRule(
        String name, String network, @Nullable String allow, @Nullable Integer matches)
        implements Message {}

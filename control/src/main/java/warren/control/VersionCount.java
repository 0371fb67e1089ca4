// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// How many peers run one release.
///
/// @param version null if unknown
public record VersionCount(@Nullable String version, int count) implements Message {}

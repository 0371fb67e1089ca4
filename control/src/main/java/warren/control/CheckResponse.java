// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// The result of a single check that one agent has run for another.
///
/// @param diagnosis what a bad step reports; null for other steps
public record CheckResponse(@Inline CheckLine step, @Nullable Diagnosis diagnosis)
        implements Message {}

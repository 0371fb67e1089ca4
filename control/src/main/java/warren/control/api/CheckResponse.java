// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.CheckLine;
import warren.control.Message;
import warren.control.json.Inline;

/// The result of a single check that one agent has run for another.
///
/// @param diagnosis what a bad step reports; null for other steps
public record CheckResponse(@Inline CheckLine step, @Nullable Diagnosis diagnosis)
        implements Message {}

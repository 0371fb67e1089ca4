// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.Message;
import warren.control.Step;
import warren.control.json.Inline;

/// The result of a single check that one agent has run for another.
///
/// @param diagnosis what a bad step reports; null for other steps
public record StepResult(@Inline Step step, @Nullable Diagnosis diagnosis) implements Message {}

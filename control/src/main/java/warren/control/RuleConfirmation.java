// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A member's response to the question whether it enforces a change of a network's rules.
public record RuleConfirmation(boolean enforced) implements Message {}

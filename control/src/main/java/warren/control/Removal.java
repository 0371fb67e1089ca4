// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// What `warren evict --json` and `warren leave --json` print.
public record Removal(@Inline Message result, @Inline CancellationReport cancellations)
        implements Message {
    /// The response to `leave` if there was no node, or its state could not be read.
    public static final Membership NO_MEMBERSHIP = new Membership("", "", "", "", "");
}

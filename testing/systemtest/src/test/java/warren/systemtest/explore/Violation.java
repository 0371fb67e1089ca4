// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// Something that Warren did wrong.
///
/// @param detail distinguishes failures under one rule, such as a problem code; may be empty
record Violation(Rule rule, String detail, String text) {
    enum Rule {
        NO_TRAFFIC,
        LATE,
        UNSTABLE,
        UNREPORTED,
        UNEXPLAINED,
        FALSE_BLAME,
        WRONG_VERDICT,
        UNHEALTHY,
        FORGOTTEN,
        NOT_EXPIRED,
        NOT_LISTED,
        ABSENCE_REPORTED,
        FORBIDDEN,
        PLAINTEXT,
        BAD_SETTINGS_ACCEPTED,
        STEP_FAILED
    }

    Violation(Rule rule, String text) {
        this(rule, "", text);
    }

    /// What a reduced scenario must reproduce.
    String signature() {
        return Labels.of(rule) + (detail.isEmpty() ? "" : "/" + detail);
    }

    /// Whether later steps would start from a state that the model does not describe.
    boolean endsScenario() {
        return rule == Rule.NO_TRAFFIC || rule == Rule.STEP_FAILED;
    }

    @Override
    public String toString() {
        return signature() + ": " + text;
    }
}

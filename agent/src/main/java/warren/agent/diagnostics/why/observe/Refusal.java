// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.control.text.RuleText;
import warren.control.text.ShellText;

/// The text of the problems of a connection that an access rule refuses. Pure.
///
/// @param target the name of the protected container or device
/// @param service the name that also covers the target's other replicas
/// @param network the name of the target's network; null if no rule of that network can help
/// @param recreatable whether users set the target's own rule with the option `warren.allow`
public record Refusal(
        String target,
        String service,
        @Nullable String network,
        boolean recreatable,
        AppliedRule applied,
        String client,
        Ports ports) {
    /// @param entry the name by which a rule would admit the client; null for a node
    public Diagnosis denied(@Nullable String entry) {
        Diagnosis denied = base();
        String warning = RuleText.wildcardWarning(applied.rule().toString());
        if (warning != null) {
            denied = denied.because(warning);
        }
        if (applied.isOwn() && recreatable && applied.rule().entries().isEmpty()) {
            denied =
                    denied.because(
                                    "a wrong label or option also gives a Docker container that rule")
                            .fix(
                                    "if you have written another rule, look for the mistake on the node of "
                                            + target,
                                    "warren status");
        }
        return entry == null
                ? denied.because("a rule cannot name a node, and only `*` admits other nodes")
                        .fix(
                                "test from the container that is meant to connect",
                                "warren why CONTAINER "
                                        + ShellText.quote(target + Connection.portSuffix(ports)))
                : admit(denied, "", entry);
    }

    /// For a client whose Compose service has the name of a service in the target's own project.
    ///
    /// @param entry the name by which a rule admits the client nevertheless; null if there is none
    public Diagnosis deniedToOtherProject(String clientService, @Nullable String entry) {
        Diagnosis denied =
                base().because(
                                "in the rule, %s means the service of %s's own Compose project, and %s belongs to another project"
                                        .formatted(clientService, target, client))
                        .fix("let " + client + " use a service of its own project");
        return entry == null
                ? denied
                : admit(denied, "only if both projects are meant to use " + target + ", ", entry);
    }

    /// For a client that no rule can name.
    ///
    /// @param hidden explains why its names do not count
    public Diagnosis deniedToHiddenClient(Diagnosis hidden) {
        return base().because(hidden.cause()).withRemedies(hidden.remedies());
    }

    public Diagnosis unconfirmed(String node) {
        return base().because(
                        "the rule lists "
                                + client
                                + ", but the client's node has not confirmed its address")
                .fix("look for the reason on " + node, "warren status");
    }

    private Diagnosis base() {
        String port = ports.first() == 0 ? "" : " on " + Connection.portText(ports);
        return ProblemCode.ACCESS_DENIED
                .of("the access rule of " + target + " refuses " + client + port)
                .because("the rule is \"" + applied.rule() + "\"" + origin(applied));
    }

    /// Where a rule comes from, as the end of a sentence; empty for a container's own rule.
    static String origin(AppliedRule applied) {
        return applied.isOwn()
                ? ""
                : ", from `warren access set %s`"
                                .formatted(ShellText.quote(String.valueOf(applied.name())))
                        + (applied.isFormer()
                                ? ", because the container had that name before"
                                : "");
    }

    /// Adds the ways to admit the client. A network's rule for `*` or for a former name is left
    /// alone, because it also protects other containers.
    private Diagnosis admit(Diagnosis denied, String condition, String name) {
        String entry = name + Connection.portSuffix(ports);
        boolean closed = applied.rule().entries().isEmpty();
        if (applied.isOwn() && recreatable) {
            String change =
                    closed
                            ? "if you have written \"none\", replace the rule (%s) with \"%s\""
                                    .formatted(AccessRule.OPTION, entry)
                            : "add \"%s\" to the rule (%s)".formatted(entry, AccessRule.OPTION);
            denied = denied.fix(condition + change + ", and recreate " + target);
        }
        if (network == null && applied.isFormer()) {
            // The present name has a rule too, so a new container does not start open.
            return denied.fix(
                    condition
                            + "recreate "
                            + target
                            + ", so that only the rules for its present names apply");
        }
        if (network == null) {
            return applied.isOwn() && !recreatable
                    ? denied.fix(
                            condition
                                    + "add "
                                    + target
                                    + " again, with \""
                                    + entry
                                    + "\" in --allow")
                    : denied;
        }
        String subject =
                applied.name() == null
                                || applied.name().equals(AppliedRule.DEFAULT)
                                || applied.isFormer()
                        ? service
                        : applied.name();
        String rule = closed ? entry : applied.rule().compactText() + "," + entry;
        return denied.fix(
                condition + "admit the client without a restart, on an admin",
                "warren access set %s %s --network %s"
                        .formatted(ShellText.quote(subject), ShellText.quote(rule), network));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.problem;

/// The commands that add a permanent rule to ufw and firewalld. Pure.
public final class FirewallText {
    private FirewallText() {}

    /// `prepend` overrides a broader deny rule. ufw skips it if a deny rule has the same match,
    /// and the plain form then replaces that rule.
    public static String ufw(String rule) {
        return "ufw " + rule.replaceFirst("allow", "prepend allow") + " && ufw " + rule;
    }

    public static String firewalld(String options) {
        return "firewall-cmd --permanent " + options + " && firewall-cmd --reload";
    }
}

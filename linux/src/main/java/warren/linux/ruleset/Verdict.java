// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

/// What a rule does with the packets that it matches. Immutable.
///
/// @param chain the target of a `JUMP` or `GOTO`; otherwise empty
public record Verdict(Kind kind, String chain) {
    public static final Verdict CONTINUE = new Verdict(Kind.CONTINUE, "");
    public static final Verdict ACCEPT = new Verdict(Kind.ACCEPT, "");
    public static final Verdict DROP = new Verdict(Kind.DROP, "");
    public static final Verdict RETURN = new Verdict(Kind.RETURN, "");

    public enum Kind {
        CONTINUE,
        ACCEPT,
        /// Anything that may keep a packet from its destination, such as `reject`, `queue` or a
        /// statement that Warren does not know.
        DROP,
        RETURN,
        JUMP,
        GOTO
    }
}

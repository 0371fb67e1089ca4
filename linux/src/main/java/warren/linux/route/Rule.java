// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

/// A rule of policy routing: what the kernel does with the packets it selects. The selection itself
/// is left out; [RuleEntry] has it. Immutable.
///
/// @param priority rules apply in ascending order
/// @param table the routing table to use with `LOOKUP`; the other actions ignore it
public record Rule(Family family, int priority, Action action, int table) {
    /// The priority of the kernel's own rule for the main table.
    public static final int MAIN_PRIORITY = 32766;

    public boolean looksUpMainTable() {
        return action == Action.LOOKUP && table == RtnetlinkConstants.RT_TABLE_MAIN;
    }

    /// `FR_ACT_*` of `include/uapi/linux/fib_rules.h`. `OTHER` stands for all actions not listed
    /// here.
    public enum Action {
        LOOKUP(1),
        GOTO(2),
        NOP(3),
        BLACKHOLE(6),
        UNREACHABLE(7),
        PROHIBIT(8),
        OTHER(-1);

        final int number;

        Action(int number) {
            this.number = number;
        }

        static Action of(int number) {
            for (Action action : values()) {
                if (action.number == number) {
                    return action;
                }
            }
            return OTHER;
        }
    }
}

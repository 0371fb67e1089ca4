// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.agent.machine.firewall.NftScript.Hook;

/// Gets packets past the tc filters of `fail_closed.c`, which stop all other packets on Warren's
/// links. Overlay traffic therefore needs this table.
final class FailClosedRules {
    /// The first byte of a checked packet's mark, also in `common.h`. A single bit would often
    /// occur in other programs' marks.
    static final int CHECKED = 0xa400_0000;

    private static final String SET_MARK =
            "meta mark set meta mark & 0xffffff | %#x".formatted(CHECKED);

    private FailClosedRules() {}

    /// Add this rule before any rule that accepts a packet from Warren's links.
    static void addIngress(NftScript script) {
        script.add(
                Hook.PREROUTING, "meta pkttype broadcast iifname @wr_inside meta pkttype set host");
    }

    /// Add this rule before the shortcut for packets without overlay addresses.
    static void addDockerBridge(NftScript script) {
        script.add(Hook.POSTROUTING, "oifname $gwbridge " + SET_MARK);
    }

    /// Accepts the packets for Warren's links, so add these rules after any that drop such packets.
    static void addEgress(NftScript script) {
        script.add(Hook.POSTROUTING, "oifname \"lo\" accept");
        script.add(Hook.POSTROUTING, "oifname @wr_inside " + SET_MARK + " accept");
    }

    /// The kernel deletes a table's chains one by one, in the order of their creation. The chains
    /// that let packets past the filters must go before the chains that check those packets. Call
    /// this method after adding all rules.
    static void orderChains(NftScript script) {
        List.of(Hook.PREROUTING, Hook.MARKING, Hook.POSTROUTING).forEach(script::moveFirst);
    }

    /// The table with all its checks, but without the marks of this class and of [MarkRules]. The
    /// marking chain keeps placeholders, because a base chain cannot be added by an update.
    static TableContent withoutMarks(TableContent content) {
        return content.withRules(Hook.MARKING.chain(), _ -> "continue")
                .withRules(Hook.POSTROUTING.chain(), rule -> rule.replace(SET_MARK, ""));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.route.Family;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.net.IpPrefix;

class PolicyRulesTest {
    private static final List<IpPrefix> OVERLAY = List.of(IpPrefix.parse("10.100.0.0/16"));
    private final FakeKernel kernel = new FakeKernel();

    private void lookup(int priority, int table) {
        kernel.rule(new Rule(Family.INET, priority, Rule.Action.LOOKUP, table));
    }

    /// Returns the priorities of Warren's rules.
    private List<Integer> reconcile(List<IpPrefix> prefixes) {
        PolicyRules.changes(prefixes, true, kernel.rules()).forEach(kernel::apply);
        assertEquals(List.of(), PolicyRules.changes(prefixes, true, kernel.rules()));
        return ours().stream().map(entry -> entry.rule().priority()).distinct().sorted().toList();
    }

    private List<RuleEntry> ours() {
        return kernel.rules().stream().filter(PolicyRules::isOurs).toList();
    }

    @Test
    void comesJustBeforeTheMainTableWithoutForeignRules() {
        lookup(0, 255);
        lookup(32766, 254);
        lookup(32767, 253);

        assertEquals(List.of(32765), reconcile(OVERLAY));
    }

    @Test
    void withoutTheDroppingRulesOnlyAVpnNeedsARule() {
        lookup(0, 255);
        lookup(32766, 254);
        reconcile(OVERLAY);
        assertTrue(PolicyRules.anyDrops(kernel.rules()));

        PolicyRules.changes(OVERLAY, false, kernel.rules()).forEach(kernel::apply);
        assertEquals(List.of(), ours());

        lookup(5270, 52);
        PolicyRules.changes(OVERLAY, false, kernel.rules()).forEach(kernel::apply);
        assertEquals(
                List.of(new Rule(Family.INET, 5269, Rule.Action.LOOKUP, 254)),
                ours().stream().map(RuleEntry::rule).toList());
    }

    @Test
    void aDeletedRuleReturnsToItsPlace() {
        reconcile(OVERLAY);
        List<RuleEntry> complete = ours();
        for (RuleEntry rule : complete) {
            kernel.apply(new Change.DeleteRule(rule));
            reconcile(OVERLAY);
            assertEquals(complete, ours());
        }
    }

    @Test
    void precedesARuleForTheOverlayOnlyIfThatRuleUsesTheMainTable() {
        for (int table : List.of(7, 254)) {
            Rule rule = new Rule(Family.INET, 100, Rule.Action.LOOKUP, table);
            kernel.apply(
                    new Change.AddRule(
                            new RuleEntry(
                                    rule, OVERLAY.getFirst(), RuleEntry.Selectors.NONE, 0, 0)));

            assertEquals(table == 7 ? List.of(32765) : List.of(99, 32765), reconcile(OVERLAY));
        }
    }

    @Test
    void anExceptionForOneAddressDoesNotLiftTheAdministratorsBlock() {
        IpPrefix exception = IpPrefix.parse("10.100.0.5/32");
        Rule main = new Rule(Family.INET, 100, Rule.Action.LOOKUP, 254);
        Rule block = new Rule(Family.INET, 200, Rule.Action.PROHIBIT, 0);
        kernel.apply(
                new Change.AddRule(new RuleEntry(main, exception, RuleEntry.Selectors.NONE, 0, 0)));
        kernel.apply(
                new Change.AddRule(
                        new RuleEntry(block, OVERLAY.getFirst(), RuleEntry.Selectors.NONE, 0, 0)));

        assertEquals(List.of(99, 32765), reconcile(OVERLAY));
        for (RuleEntry rule : ours()) {
            assertEquals(
                    rule.rule().priority() == 99 ? exception : OVERLAY.getFirst(),
                    rule.destination());
        }
    }

    @Test
    void staysAheadOfTheFirstForeignRuleUntilRemoved() {
        lookup(5270, 52);
        assertEquals(List.of(5269), reconcile(OVERLAY));
        lookup(5268, 51820);
        assertEquals(List.of(5267), reconcile(OVERLAY));
        assertEquals(List.of(), reconcile(List.of()));
        assertEquals(2, kernel.rules().size());
    }

    @Test
    void staysBehindAMovedLocalRule() {
        lookup(9, 2004);
        lookup(100, 255);
        lookup(5270, 52);
        assertEquals(List.of(5269), reconcile(OVERLAY));
    }
}

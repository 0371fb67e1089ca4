// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

class InheritedFlowsTest {
    private final List<Set<IpAddress>> attempts = new ArrayList<>();

    @Test
    void aFailureStopsTheContainerAndIsRetried() throws IOException {
        InheritedFlows flows =
                new InheritedFlows(
                        addresses -> {
                            attempts.add(addresses);
                            if (attempts.size() == 1) {
                                throw new IOException("Invalid argument");
                            }
                        });
        NftRuleset withRule = Rulesets.FULL;
        flows.forget(Rulesets.without(Rulesets.Use.ACCESS));

        IOException failure = assertThrows(IOException.class, () -> flows.forget(withRule));
        flows.forget(withRule);
        flows.forget(withRule);

        assertTrue(failure.getMessage().contains("nf_conntrack_netlink"), failure::getMessage);
        assertEquals(List.of(attempts.getFirst(), attempts.getFirst()), attempts);
        assertTrue(attempts.getFirst().contains(IpAddress.parse("10.100.30.1")));
        assertTrue(attempts.getFirst().contains(IpAddress.parse("fd22::a64:1e01")));
    }

    @Test
    void aContainerWithAPendingRuleStartsWithoutTheKernelModule() throws IOException {
        InheritedFlows flows =
                new InheritedFlows(
                        addresses -> {
                            attempts.add(addresses);
                            throw new IOException("Invalid argument");
                        });
        NftRuleset pending = Rulesets.withPending(1);
        flows.forget(Rulesets.FULL);

        flows.forget(pending);
        flows.forget(pending);

        assertEquals(1, attempts.size());
        assertTrue(attempts.getFirst().contains(pending.access().pending().getFirst().address()));
    }

    @Test
    void aRunningContainerKeepsItsFlowsWhenItGetsARule() throws IOException {
        InheritedFlows flows = new InheritedFlows(attempts::add);
        flows.forget(Rulesets.withPending(0));

        flows.forget(Rulesets.withRuleOnLastContainer());

        assertEquals(List.of(), attempts);
    }
}

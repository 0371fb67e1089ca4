// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.agent.machine.host.Stubs;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.DesiredState;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;
import warren.linux.sysctl.LinkSetting;

class KernelComparisonTest {
    private static final int CONTAINERS = 50;

    private final FakeKernel kernel = new FakeKernel();
    private final KernelComparison comparison = new KernelComparison();
    private DesiredState desired;
    private int reads;
    private IntPredicate unchanged = _ -> false;

    private final Kernel counting =
            Stubs.of(
                    Kernel.class,
                    (_, method, arguments) -> {
                        reads++;
                        return method.invoke(kernel, arguments);
                    });

    @BeforeEach
    void converge() throws IOException {
        List<Change.Set> settings = new ArrayList<>();
        for (int i = 0; i <= CONTAINERS; i++) {
            String name = i == 0 ? "wg0" : "wr" + i;
            kernel.addLink(name, i == 0 ? "tun" : "veth", 1420, Kernel.ALIAS);
            settings.add(new Change.Set(LinkSetting.IPV4_FORWARDING, name, 1));
        }
        desired = new DesiredState(List.of(), settings, List.of(), List.of(), List.of());
        pass().forEach(kernel::apply);
        assertEquals(List.of(), pass());
        int tunnel = kernel.link("wg0").index();
        unchanged = it -> it != tunnel;
    }

    @Test
    void anIdlePassReadsNoContainerSysctl() throws IOException {
        disable("wr7");
        assertEquals(List.of(), pass());
        assertEquals(1, reads);
    }

    @Test
    void anEventMakesTheNextPassReadItsLink() throws IOException {
        disable("wr7");
        int index = kernel.link("wr7").index();
        unchanged = unchanged.and(it -> it != index);
        assertEquals(List.of(enable("wr7")), pass());
    }

    @Test
    void anyOtherDifferenceMakesThePassReadAll() throws IOException {
        disable("wg0");
        disable("wr7");
        assertEquals(List.of(enable("wg0"), enable("wr7")), pass());
    }

    private List<Change> pass() throws IOException {
        reads = 0;
        return comparison.changes(desired, kernel.snapshot(), unchanged, counting);
    }

    private void disable(String link) {
        kernel.apply(new Change.Set(LinkSetting.IPV4_FORWARDING, link, 0));
    }

    private static Change enable(String link) {
        return new Change.Set(LinkSetting.IPV4_FORWARDING, link, 1);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.ebpf.PermitKey;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.Clients;
import warren.agent.machine.firewall.Rulesets;
import warren.net.IpAddress;

class LimitsTest {
    private static Container container(int host, AccessRule rule) {
        String name = "c" + host;
        return new Container(
                name,
                ContainerNames.of(name),
                Path.of("/none"),
                null,
                IpAddress.v4(host),
                "eth0",
                rule,
                false,
                List.of());
    }

    private static AccessFilters.Target target(int host, int clients) {
        List<IpAddress> sources =
                IntStream.rangeClosed(1, clients).mapToObj(IpAddress::v4).toList();
        var entry =
                new AccessFilters.Permit(
                        new Clients("web", sources), List.of("tcp", "udp"), 80, 80);
        return new AccessFilters.Target("wr" + host, IpAddress.v4(host), List.of(entry));
    }

    @Test
    void aContainerWhosePermitsDoNotFitIsLeftOutWhole() {
        List<AccessFilters.Target> targets =
                List.of(target(1, 20_000), target(2, 20_000), target(3, 10));
        AdmittedTraffic admitted =
                AdmittedTraffic.of(
                        new AccessFilters(targets, List.of(), List.of(), List.of(), List.of()),
                        1 << 16);
        Limits limits = Limits.NONE;

        List<PermitKey> permits = new ArrayList<>();
        admitted.forEachPermitBeyond(AdmittedTraffic.NONE, permits::add);
        assertEquals(2 * 20_010, permits.size());
        assertNull(limits.exclusion(container(3, AccessRule.parse("web:80")), admitted));
        assertEquals(
                "this node's access rules admit too many clients and ports",
                limits.exclusion(container(2, AccessRule.parse("web:80")), admitted));
    }

    @Test
    void theChangesOfPermitsAddUpToThoseOfTheRules() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        List<PermitKey> table = new ArrayList<>();
        AdmittedTraffic before = AdmittedTraffic.NONE;
        for (int step = 0; step < 300; step++) {
            AdmittedTraffic next = AdmittedTraffic.of(Rulesets.random(random).access(), 100);
            before.forEachPermitBeyond(next, it -> assertTrue(table.remove(it), "seed " + seed));
            next.forEachPermitBeyond(before, table::add);
            List<PermitKey> all = new ArrayList<>();
            next.forEachPermitBeyond(AdmittedTraffic.NONE, all::add);
            assertEquals(all.size(), table.size(), "seed " + seed);
            assertEquals(Set.copyOf(all), Set.copyOf(table), "seed " + seed);
            assertTrue(table.size() <= 100, "seed " + seed);
            before = next;
        }
    }

    @Test
    void onlyContainersWithARuleNeedConntrackLabels() {
        Limits limits = new Limits(null, false, List.of());

        assertNull(limits.exclusion(container(1, null), AdmittedTraffic.NONE));
        assertEquals(
                "an access rule needs CONFIG_NF_CONNTRACK_LABELS",
                limits.exclusion(
                        container(1, AccessRule.parse("web")),
                        AdmittedTraffic.of(
                                new AccessFilters(
                                        List.of(target(1, 1)),
                                        List.of(),
                                        List.of(),
                                        List.of(),
                                        List.of()),
                                100)));
    }
}

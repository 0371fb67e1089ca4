// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Ports;
import warren.agent.machine.container.Protection;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

class AdmissionsTest {
    private static final ServiceDirectory NO_SERVICES =
            new ServiceDirectory() {
                @Override
                public boolean hasService(String project, String service) {
                    return false;
                }

                @Override
                public ServiceId serviceOf(NamedAddress client) {
                    return ServiceId.NONE;
                }
            };

    private static IpAddress address(int number) {
        return IpAddress.v4((int) IpAddress.parse("10.100.0.0").low() + number);
    }

    private static Container container(int number, String rule) {
        String name = "c" + number;
        return new Container(
                name,
                ContainerNames.of(name),
                Path.of("/"),
                null,
                address(number),
                "eth0",
                AccessRule.parse(rule),
                false,
                List.of());
    }

    @Test
    void aRuleBeyondTheLimitClosesOnlyItsContainer() {
        int replicas = RuleCompiler.LIMIT / 3;
        List<NamedAddress> clients = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            IntStream.range(0, replicas)
                    .forEach(it -> clients.add(new NamedAddress(name, address(100 + it))));
        }
        List<Container> containers =
                List.of(container(1, "a, b"), container(2, "a:80, c"), container(3, "b:443"));
        List<Restricted> restricted = LocalState.NONE.withContainers(containers).restricted();

        Admissions admissions =
                Admissions.of(
                        OverlayNetwork.DEFAULT,
                        restricted,
                        NO_SERVICES,
                        clients,
                        Map.of(),
                        List.of(),
                        List.of());

        assertEquals(
                List.of(2, 0, 1),
                containers.stream()
                        .map(
                                it ->
                                        admissions
                                                .admitting(it.address(), it.rule(), address(100))
                                                .size())
                        .toList());
        assertEquals(3, admissions.filters().targets().size());
        assertNotNull(admissions.limitProblem(restricted.get(1)));
        assertNull(admissions.limitProblem(restricted.get(2)));
    }

    private static Restricted withRules(List<AccessRule> rules) {
        var protection =
                new Protection(rules.stream().map(it -> new AppliedRule(it, "db")).toList(), false);
        return new Restricted("db", address(1), "db", "", "", protection, null);
    }

    @Test
    void severalRulesAdmitExactlyWhatEachOfThemAdmits() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        List<String> names = List.of("a", "b", "c", "*");
        List<String> ports = List.of("", ":80", ":80-82", ":81/udp", "/tcp", ":82-83/tcp");
        for (int round = 0; round < 500; round++) {
            List<NamedAddress> clients = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                clients.add(
                        new NamedAddress(
                                names.get(random.nextInt(3)), address(100 + random.nextInt(4))));
            }
            Supplier<String> entry =
                    () -> names.get(random.nextInt(4)) + ports.get(random.nextInt(6));
            List<AccessRule> rules =
                    Stream.generate(
                                    () ->
                                            AccessRule.parse(
                                                    entry.get()
                                                            + ","
                                                            + entry.get()
                                                            + ","
                                                            + entry.get()))
                            .limit(1 + random.nextInt(3))
                            .toList();
            List<AccessFilters.Permit> permits =
                    Admissions.of(
                                    OverlayNetwork.DEFAULT,
                                    List.of(withRules(rules)),
                                    NO_SERVICES,
                                    clients,
                                    Map.of(),
                                    List.of(),
                                    List.of())
                            .filters()
                            .targets()
                            .getFirst()
                            .permits();

            IpAddress client = address(100 + random.nextInt(5));
            String protocol = List.of("tcp", "udp", "other").get(random.nextInt(3));
            int port = 79 + random.nextInt(6);
            Ports packet =
                    protocol.equals("other")
                            ? Ports.PING
                            : Ports.parse(":" + port + "/" + protocol);
            Predicate<AccessRule.Entry> matches =
                    it ->
                            it.ports().overlaps(packet)
                                    && (it.isForAnyone()
                                            || clients.contains(
                                                    new NamedAddress(it.name(), client)));
            Predicate<AccessFilters.Permit> passes =
                    it ->
                            (it.sources() == null || it.sources().contains(client))
                                    && (it.protocols().isEmpty()
                                            || (it.protocols().contains(protocol)
                                                    && port >= it.firstPort()
                                                    && port <= it.lastPort()));
            assertEquals(
                    rules.stream().allMatch(it -> it.entries().stream().anyMatch(matches)),
                    permits.stream().anyMatch(passes),
                    "seed " + seed + ": " + rules + clients + client + packet);
        }
    }

    @Test
    void rulesWhoseCombinationExceedsTheLimitCloseTheirContainer() {
        AccessRule wide =
                AccessRule.parse(
                        IntStream.range(0, 64)
                                .mapToObj(it -> "k" + it)
                                .collect(Collectors.joining(",")));
        Restricted db = withRules(Collections.nCopies(8, wide));

        Admissions admissions =
                Admissions.of(
                        OverlayNetwork.DEFAULT,
                        List.of(db),
                        NO_SERVICES,
                        List.of(),
                        Map.of(),
                        List.of(),
                        List.of());

        assertNotNull(admissions.limitProblem(db));
        assertEquals(List.of(), admissions.filters().targets().getFirst().permits());
    }
}

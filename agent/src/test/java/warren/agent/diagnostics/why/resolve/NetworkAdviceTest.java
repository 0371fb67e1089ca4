// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.End;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.Kind;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Ports;
import warren.cluster.network.NetworkEntry;
import warren.control.Remedy;

/// Follows the advice in a model of a cluster, for every placement of a client, a server and a
/// bystander, and compares who reaches whom before and after.
class NetworkAdviceTest {
    private static final String OPEN = "*";

    /// The last network has the name that the advice would give to a new one.
    private static final List<String> NETWORKS = List.of("warren", "front", "sealed", "web-db");

    private static final Pattern CREATE =
            Pattern.compile("warren network create (--internal )?(\\S+)");
    private static final Pattern CONNECT =
            Pattern.compile(
                    "docker network connect (?:--driver-opt warren.allow=(\\S+) )?(\\S+) (\\S+)");
    private static final Pattern ADD_DEVICE = Pattern.compile("again with `--network ([^`]+)`");

    private static final class Cluster {
        /// The rule of each container on each of its networks.
        final Map<String, Map<String, String>> rules = new TreeMap<>();

        final Set<String> named = new HashSet<>(NETWORKS.subList(1, NETWORKS.size()));
        final Set<String> internal = new HashSet<>(Set.of("sealed"));
        final Map<String, Kind> kinds = new HashMap<>();

        Cluster with(String name, Kind kind, Map<String, String> networks) {
            rules.put(name, new TreeMap<>(networks));
            kinds.put(name, kind);
            return this;
        }

        boolean isProtected(String name) {
            return !rules.get(name).equals(Map.of("warren", OPEN));
        }

        boolean isConfined(String name) {
            return kinds.get(name) == Kind.CONTAINER
                    && internal.containsAll(rules.get(name).keySet());
        }

        boolean reaches(String client, String server) {
            return rules.get(server).entrySet().stream()
                    .filter(it -> rules.get(client).containsKey(it.getKey()))
                    .flatMap(it -> AccessRule.parse(it.getValue()).entries().stream())
                    .anyMatch(it -> it.isForAnyone() || it.name().equals(client));
        }

        /// The connections to protected containers, and the containers with external access. What a
        /// container offers to the whole default network is not protected.
        Set<String> exposure(Set<String> guarded) {
            Set<String> all = new HashSet<>();
            for (String client : rules.keySet()) {
                guarded.stream()
                        .filter(it -> reaches(client, it) && !it.equals(client))
                        .forEach(it -> all.add(client + " > " + it));
                if (!isConfined(client) && kinds.get(client) == Kind.CONTAINER) {
                    all.add(client + " > outside");
                }
            }
            return all;
        }

        End end(String name) {
            return new End(
                    kinds.get(name),
                    name,
                    "a",
                    null,
                    List.copyOf(rules.get(name).keySet()),
                    isProtected(name),
                    isConfined(name));
        }

        Remedy advice() {
            return new NetworkAdvice(
                            end("web"),
                            end("db"),
                            Ports.parse(":5432/tcp"),
                            rules.get("other").keySet(),
                            internal,
                            named,
                            Map.of())
                    .remedy();
        }

        void follow(Remedy remedy) {
            for (String command :
                    Objects.requireNonNullElse(remedy.command(), "").split(" && ", -1)) {
                Matcher create = CREATE.matcher(command);
                Matcher connect = CONNECT.matcher(command);
                if (create.matches()) {
                    if (named.add(create.group(2)) && create.group(1) != null) {
                        internal.add(create.group(2));
                    }
                } else if (connect.matches()) {
                    assertEquals(Kind.CONTAINER, kinds.get(connect.group(3)));
                    rules.get(connect.group(3))
                            .put(
                                    connect.group(2),
                                    Objects.requireNonNullElse(connect.group(1), OPEN));
                } else {
                    assertEquals("", command);
                }
            }
            Matcher device = ADD_DEVICE.matcher(remedy.text());
            if (device.find()) {
                with(
                        kinds.get("web") == Kind.DEVICE ? "web" : "db",
                        Kind.DEVICE,
                        Stream.of(device.group(1).split(" --network "))
                                .collect(Collectors.toMap(it -> it, _ -> OPEN)));
            }
        }

        boolean sharesNetwork() {
            return !Collections.disjoint(rules.get("web").keySet(), rules.get("db").keySet());
        }
    }

    /// Every set of networks, with and without a rule. A device has one network and no rule.
    private static List<Map<String, String>> placements(Kind kind) {
        if (kind == Kind.DEVICE) {
            return NETWORKS.stream().map(it -> Map.of(it, OPEN)).toList();
        }
        List<Map<String, String>> all = new ArrayList<>();
        for (int set = 0; set < 1 << NETWORKS.size(); set++) {
            for (String rule : List.of(OPEN, "backup")) {
                Map<String, String> networks = new HashMap<>();
                for (int i = 0; i < NETWORKS.size(); i++) {
                    if ((set & (1 << i)) != 0) {
                        networks.put(NETWORKS.get(i), rule);
                    }
                }
                all.add(networks);
            }
        }
        return all;
    }

    @Test
    void adviceForContainersOpensOnlyTheRequestedConnection() {
        checkAll(Kind.CONTAINER, Kind.CONTAINER);
    }

    @Test
    void adviceForDevicesOpensOnlyTheRequestedConnection() {
        checkAll(Kind.DEVICE, Kind.CONTAINER);
        checkAll(Kind.CONTAINER, Kind.DEVICE);
    }

    private static void checkAll(Kind client, Kind server) {
        for (Map<String, String> web : placements(client)) {
            for (Map<String, String> db : placements(server)) {
                for (Map<String, String> other : placements(Kind.CONTAINER)) {
                    Cluster cluster =
                            new Cluster()
                                    .with("web", client, web)
                                    .with("db", server, db)
                                    .with("other", Kind.CONTAINER, other);
                    if (!cluster.sharesNetwork()) {
                        check(cluster);
                    }
                }
            }
        }
    }

    private static void check(Cluster cluster) {
        String start = cluster.rules.toString();
        Set<String> guarded = new HashSet<>(cluster.rules.keySet());
        guarded.removeIf(it -> OPEN.equals(cluster.rules.get(it).get("warren")));
        if (!cluster.rules.get("web").isEmpty()
                && !cluster.rules.get("web").containsKey("warren")) {
            guarded.add("other"); // an isolated client must stay away from open containers too
        }
        Set<String> allowed = cluster.exposure(guarded);
        allowed.add("web > db");
        if (cluster.kinds.get("web") == Kind.DEVICE) {
            allowed.add("db > web"); // a device has no rule
        }
        for (int step = 0; step < 2 && !cluster.sharesNetwork(); step++) {
            Remedy remedy = cluster.advice();
            cluster.follow(remedy);
            Set<String> opened = cluster.exposure(guarded);
            opened.removeAll(allowed);
            assertEquals(Set.of(), opened, () -> start + ": " + remedy.line());
        }
        assertTrue(cluster.sharesNetwork(), start);
    }

    @Test
    void aConfinedClientIsNotSentToANodesNetwork() {
        var web = new End(Kind.CONTAINER, "web", "a", null, List.of("sealed"), true, true);
        var node = new End(Kind.NODE, "b", "b", null, List.of("warren"), false, false);

        Remedy remedy =
                new NetworkAdvice(
                                web,
                                node,
                                Ports.ALL,
                                Set.of(),
                                Set.of("sealed"),
                                Set.of("sealed"),
                                Map.of())
                        .remedy();

        assertFalse(remedy.line().contains("connect"), remedy::line);
    }

    @Test
    void theNameOfANewNetworkIsValid() {
        for (String name :
                List.of("_", "Shop_DB.1", "x".repeat(27) + "-" + "y".repeat(90), "10.100.0.2")) {
            var end = new End(Kind.CONTAINER, name, "a", null, List.of("back"), true, true);
            Remedy remedy =
                    new NetworkAdvice(
                                    end,
                                    end,
                                    Ports.ALL,
                                    Set.of("back"),
                                    Set.of(),
                                    Set.of("back"),
                                    Map.of())
                            .remedy();
            Matcher create = CREATE.matcher(remedy.command());

            assertTrue(create.find() && NetworkEntry.isName(create.group(2)), remedy::line);
        }
    }

    @Test
    void aWorkerIsSentOnlyToNetworksOfItsInvitation() {
        var proxy = new End(Kind.CONTAINER, "proxy", "vps", null, List.of("front"), true, false);
        var db = new End(Kind.CONTAINER, "db", "home", null, List.of("back"), true, false);
        BiFunction<List<String>, Set<String>, Remedy> advice =
                (listed, occupied) ->
                        new NetworkAdvice(
                                        proxy,
                                        db,
                                        Ports.ALL,
                                        occupied,
                                        Set.of(),
                                        Set.of("front", "back"),
                                        Map.of("vps", listed))
                                .remedy();

        assertTrue(
                advice.apply(List.of("front", "back"), Set.of()).command().endsWith(" back proxy"));
        Remedy existing = advice.apply(List.of("front"), Set.of());
        assertNull(existing.command());
        assertTrue(
                existing.text().contains("evict vps")
                        && existing.text().contains("`--network back`"),
                existing::text);
        Remedy created = advice.apply(List.of("front"), Set.of("back"));
        assertEquals("warren network create --internal proxy-db", created.command());
        assertTrue(
                created.text().contains("evict vps")
                        && created.text().contains("`--network proxy-db`"),
                created::text);
    }
}

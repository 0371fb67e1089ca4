// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.RecordJudge;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.systemtest.Dist;
import warren.systemtest.explore.Pause;

/// `./dev bench limits`: a node at the limits of what other nodes and its own containers can make
/// it hold. The agent exits if its heap does not suffice.
@Tag("root")
@Timeout(3600)
final class LimitsBenchmark {
    /// With all pages of each, these nodes just exceed the room that gossip has for names.
    private static final int FULL_NODES = 513;

    private static final int RULE_ENTRIES = 64;

    /// With their clients, the rules of this many containers just fit the limit.
    private static final int SERVERS = (50_000 - RULE_ENTRIES) / RULE_ENTRIES;

    @AutoClose("print")
    private final Costs costs = new Costs();

    @Test
    void names() throws IOException {
        gossip("short names", FULL_NODES, it -> Integer.toString(it, Character.MAX_RADIX));
        gossip("long names", FULL_NODES, it -> "a.".repeat(28) + "%07d".formatted(it));
    }

    @Test
    void members() throws IOException {
        gossip("members", RecordJudge.MAX_RECORDS - 1, _ -> "");
    }

    /// Restarts a lone node with silent members in its state.
    ///
    /// @param name the name with a number; empty if the members have no containers
    private void gossip(String what, int members, IntFunction<String> name) throws IOException {
        try (Lan lan = new Lan()) {
            WarrenNode node = Dist.node(lan, "a", 1);
            lan.gateway("out", 254);
            node.init();
            node.container("client", null);
            node.stopAgent("TERM");
            saveMembers(node, members, name);
            String row = what + ": ";
            costs.add(row + "start, ms", members, Costs.millis(node::startAgent));
            costs.add(row + "attach, ms", members, Costs.millis(() -> node.container("db", null)));
            Await.until(
                    "db resolves",
                    () ->
                            node.inContainer("client", "dig", "+short", "@169.254.1.1", "db")
                                    .out()
                                    .startsWith("10."));
            costs.add(
                    row + "containers, ms",
                    members,
                    Costs.millis(() -> node.warren("containers").orFail()));
            Pause.of(Duration.ofSeconds(12)); // until the names have been saved
            String status = node.warren("status").orFail().out();
            assertEquals(
                    members == FULL_NODES, status.contains("lacks container names of"), status);
            costs.add(row + "RSS, MiB", members, Samples.residentMebibytes(node));
        }
    }

    private static void saveMembers(WarrenNode node, int count, IntFunction<String> name)
            throws IOException {
        var members = new SavedMembers(node);
        int number = 0;
        for (IpPrefix block : members.freeBlocks(count, count > FULL_NODES ? 30 : 26)) {
            List<List<NamedAddress>> pages = new ArrayList<>();
            while (pages.size() < NamePage.MAX_PAGES && !name.apply(0).isEmpty()) {
                List<NamedAddress> names = new ArrayList<>();
                while (NamePage.fit(names)) {
                    var address =
                            IpAddress.v4((int) (block.address().low() + number % block.size()));
                    names.add(new NamedAddress(name.apply(number++), address));
                }
                names.removeLast();
                pages.add(names);
            }
            NodeId _ = members.add(block, pages);
        }
        members.save();
    }

    @Test
    void rules() {
        String rule =
                IntStream.range(0, RULE_ENTRIES)
                        .mapToObj(it -> "k" + it + ":" + (8000 + it))
                        .collect(Collectors.joining(","));
        try (Lan lan = new Lan()) {
            WarrenNode node = Dist.node(lan, "a", 1);
            node.init();
            IntStream.range(0, SERVERS).forEach(it -> node.container("s" + it, null, rule));
            IntStream.range(0, RULE_ENTRIES).forEach(it -> node.container("k" + it, null));
            node.awaitHealthy();
            costs.add(
                    "rules: attach, ms",
                    SERVERS,
                    Costs.millis(() -> node.container("other", null)));
            node.container("z", null, rule);
            node.awaitProblem("no client can reach z");
            String why = node.warren("why", "k0", "z:8000").out();
            assertTrue(why.contains("access rules are too large"), why);
            costs.add("rules: RSS, MiB", SERVERS, Samples.residentMebibytes(node));
            node.stopAgent("KILL");
            costs.add("rules: start, ms", SERVERS, Costs.millis(node::startAgent));
            node.awaitProblem("no client can reach z");
        }
    }
}

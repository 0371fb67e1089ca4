// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.AgentClient;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// Four nodes of an earlier commit, each with a container `web`. All received secret 2. Then the
/// agent of `c` stopped, and `a` evicted `e`, which created secret 3.
///
/// It uses that commit's own command line, because the API has changed since.
final class OldCluster implements AutoCloseable {
    static final String ON_A = "10.100.0.2";

    /// In an isolated network.
    static final String ON_B = "10.100.200.2";

    static final String ON_C = "10.100.0.4";
    static final String ON_E = "10.100.0.5";

    final Lan lan = new Lan();
    final String launcher;
    final WarrenNode a;
    final WarrenNode b;
    final WarrenNode c;
    final WarrenNode e;

    /// What `warren status --json` last printed on each node.
    final Map<WarrenNode, JsonNode> status = new LinkedHashMap<>();

    OldCluster(String commit) {
        launcher = Fixtures.path("old-release", commit);
        a = new WarrenNode(lan.machine("a", 1), launcher);
        b = new WarrenNode(lan.machine("b", 2), launcher);
        c = new WarrenNode(lan.machine("c", 3), launcher);
        e = new WarrenNode(lan.machine("e", 4), launcher);
    }

    /// The endpoints are the first four addresses of the agent tests' in-memory network.
    void form(String configuration) {
        List<WarrenNode> nodes = List.of(a, b, c, e);
        for (WarrenNode node : nodes) {
            node.machine().write("/etc/warren/agent.conf", configuration);
            node.launchAgent();
        }
        List<String> containers = List.of(ON_A, ON_B, ON_C, ON_E);
        String token = "";
        for (int i = 0; i < nodes.size(); i++) {
            WarrenNode node = nodes.get(i);
            String endpoint = "192.168.0." + (i + 2);
            node.machine().sh("ip addr add " + endpoint + "/24 dev eth0; ip netns add web");
            Await.until(
                    "the agent listens",
                    () -> node.machine().succeeds("test", "-S", AgentClient.SOCKET.toString()));
            String options = " --name " + node.machine().name() + " --endpoint " + endpoint;
            node.warrenReading(token, ((i == 0 ? "init" : "join -") + options).split(" ")).orFail();
            if (i == 0) {
                token = a.warren("token").orFail().out();
            }
            node.warren("attach", "web", "--netns", "/run/netns/web", "--ip", containers.get(i))
                    .orFail();
        }
        a.awaitPing("web", ON_C);
        c.awaitPing("web", ON_E);
        a.warren("secret", "rotate").orFail();
        nodes.forEach(node -> awaitSecret(node, 2));
        c.stopAgent("TERM");
        a.warren("evict", "e", "--yes").orFail();
        awaitSecret(a, 3);
        awaitSecret(b, 3);
    }

    private void awaitSecret(WarrenNode node, int number) {
        Await.until(
                "secret " + number + " is on " + node.machine().name(),
                () -> {
                    JsonNode now =
                            JsonMapper.shared().readTree(node.warren("status", "--json").out());
                    status.put(node, now);
                    return now.at("/secret/epoch").asInt() == number;
                });
    }

    @Override
    public void close() {
        lan.close();
    }
}

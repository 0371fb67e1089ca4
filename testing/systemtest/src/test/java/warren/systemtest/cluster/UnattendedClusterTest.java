// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.CloudInitFile;
import warren.systemtest.Dist;

/// Real hosts that form a cluster at the same time.
@Tag("root")
@Tag("long")
final class UnattendedClusterTest {
    private final long seed = Long.getLong("warren.seed", 1);
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan office = new Lan(1);

    @Test
    void fiveHostsWithOneSecretBootInAnyOrder() throws IOException {
        String secret = Command.run(Dist.launcher(), "secret", "generate").orFail().out().strip();
        CloudInitFile example = CloudInitFile.read("all-at-once.yaml").with("SECRET", secret);
        List<WarrenNode> nodes = hosts(internet, 5);
        WarrenNode first = nodes.getFirst();
        Function<WarrenNode, Running> provision =
                node -> example.with("FIRST_HOST", node == first ? "" : "10.9.0.2").start(node);

        List<WarrenNode> order = new ArrayList<>(nodes);
        Collections.shuffle(order, new Random(seed));
        List<Running> scripts = new ArrayList<>();
        for (WarrenNode node : order) {
            node.startAgent();
            scripts.add(provision.apply(node));
        }
        scripts.forEach(CloudInitFile::awaitSuccess);
        nodes.forEach(node -> node.awaitAlivePeers(4));

        first.warren("secret", "rotate").orFail();
        nodes.stream().map(provision).forEach(CloudInitFile::awaitSuccess);
        first.awaitAlivePeers(4);
        assertEquals(2, first.ask(AgentCalls::secret).epoch());
        for (WarrenNode node : nodes) {
            assertFalse(node.log().contains(secret));
        }

        WarrenNode image = nodes.getLast();
        for (int run = 0; run < 2; run++) {
            CloudInitFile.awaitSuccess(CloudInitFile.read("image.yaml").start(image));
        }
        assertEquals("", image.machine().sh("find /var/lib/warren -type f"));
    }

    @Test
    void aRedirectedSecretIsPrivateAndExpires() {
        List<WarrenNode> nodes = hosts(internet, 2);
        WarrenNode first = nodes.getFirst();
        WarrenNode late = nodes.getLast();
        nodes.forEach(WarrenNode::startAgent);
        String script =
                """
                set -e; umask 022; mkdir /run/out; cd /run/out
                WARREN secret generate >secret
                WARREN init --secret-file secret --rotate-after 1s >/dev/null
                WARREN invite >invitation
                WARREN device add laptop >laptop.conf
                stat -c %a secret invitation laptop.conf
                """;
        Machine machine = first.machine();
        assertEquals("600\n600\n600\n", machine.sh(script.replace("WARREN", Dist.launcher())));
        Await.until(
                "the file expires",
                () -> !first.warren("secret", "status").orFail().out().contains("admits nodes"));

        String secret = machine.sh("cat /run/out/secret");
        assertFails(
                "invitation",
                late.warrenReading(secret, "join", "--secret-file", "-", "--via", "10.9.0.2"));
        late.warrenReading(machine.sh("cat /run/out/invitation"), "join", "-").orFail();
        first.awaitAlivePeers(1);
        assertEquals(2, late.ask(AgentCalls::secret).epoch());
    }

    @Test
    void aScriptThatRunsTwiceAtOnceSucceedsTwice() throws IOException {
        List<WarrenNode> nodes = hosts(internet, 2);
        WarrenNode first = nodes.getFirst();
        WarrenNode second = nodes.getLast();
        nodes.forEach(WarrenNode::startAgent);
        String secret = first.warren("secret", "generate").orFail().out().strip();
        CloudInitFile example = CloudInitFile.read("all-at-once.yaml").with("SECRET", secret);
        CloudInitFile join = example.with("FIRST_HOST", "10.9.0.2");
        CloudInitFile init = example.with("FIRST_HOST", "");

        List<Running> scripts = new ArrayList<>(join.start(second, 2));
        second.awaitProblem("is still retrying");
        assertFails("passphrase", second.warrenReading("hunter2", "init", "--secret-file", "-"));
        scripts.addAll(init.start(first, 2));

        scripts.forEach(CloudInitFile::awaitSuccess);
        first.awaitAlivePeers(1);
    }

    @Test
    void tenHostsBehindOneNatJoinAtOnce() throws Exception {
        int count = Integer.getInteger("warren.hosts", 10);
        List<WarrenNode> nodes = hosts(office, count);
        Nat.PORT_RESTRICTED.between(office, internet, 11);
        WarrenNode issuer = Dist.node(internet, "issuer", 1);
        issuer.init();
        nodes.forEach(WarrenNode::startAgent);
        String invitation = issuer.warren("invite", "--uses", String.valueOf(count)).orFail().out();

        List<Running> joins = new ArrayList<>();
        for (WarrenNode node : nodes) {
            Machine machine = node.machine();
            machine.write("/run/invitation", invitation);
            joins.add(
                    machine.start(
                            machine.file("/run/join.log"),
                            Dist.launcher(),
                            "join",
                            "/run/invitation"));
        }
        joins.forEach(CloudInitFile::awaitSuccess);
        issuer.awaitAlivePeers(count);
    }

    private static List<WarrenNode> hosts(Lan lan, int count) {
        List<WarrenNode> nodes =
                IntStream.range(0, count).mapToObj(i -> Dist.node(lan, "n" + i, 2 + i)).toList();
        nodes.forEach(node -> node.machine().useOwnHostname());
        return nodes;
    }

    private static void assertFails(String reason, Command.Result result) {
        assertTrue(result.exit() == 1 && result.err().contains(reason), result::toString);
    }
}

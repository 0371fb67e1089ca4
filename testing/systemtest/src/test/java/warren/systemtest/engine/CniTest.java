// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.control.ContainerStatus;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Containerd;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Podman;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Containers attached through CNI: those of two real containerd daemons, and network namespaces
/// for which the test calls the plugins as a runtime does.
@Tag("root")
final class CniTest {
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static Containerd onA;
    private static Containerd onB;

    @BeforeAll
    static void twoNodesWithContainerd() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        outsider = lan.gateway("outsider", 9);
        onA = new Containerd(a.machine());
        onB = new Containerd(b.machine());
        a.init();
        b.join(a);
        assertTrue(a.json("cni", "enable").path("changed").asBoolean());
        assertFalse(a.json("cni", "enable").path("changed").asBoolean());
        b.warren("cni", "enable").orFail();
    }

    @AfterEach
    void assertNothingIsLeft() {
        a.machine().sh("ip --all netns delete");
        for (WarrenNode node : List.of(a, b)) { // in case a test failed
            node.machine().sh("pkill -KILL sleep || true");
        }
        awaitContainers(a, List.of());
    }

    private static void awaitContainers(WarrenNode node, List<String> names) {
        node.await(
                "it has containers " + names,
                agent ->
                        agent.status().containers().stream()
                                .map(ContainerStatus::name)
                                .toList()
                                .equals(names));
    }

    private static String address(WarrenNode node) {
        return node.json("status").at("/containers/0/address").stringValue();
    }

    @Test
    void containersOfTwoContainerdsReachEachOther() {
        Running web = onA.run("web", "/usr/bin/sleep", "1000");
        Running db = onB.run("db", "/usr/bin/sleep", "1000");
        awaitContainers(a, List.of("default-web")); // `exec` may come before the network
        awaitContainers(b, List.of("default-db"));
        String address = address(b);
        Await.until(
                "web reaches db",
                () -> onA.exec("web", "/usr/bin/ping", "-c1", "-W1", address).exit() == 0);
        onA.ctr("task", "kill", "--signal", "KILL", "web").orFail();
        onB.ctr("task", "kill", "--signal", "KILL", "db").orFail();
        Await.until("both end", () -> !web.isAlive() && !db.isAlive());
        awaitContainers(b, List.of());
    }

    /// Calls one plugin.
    private static Command.Result call(String command, String name, ObjectNode configuration) {
        List<String> line = new ArrayList<>(List.of("env", "CNI_COMMAND=" + command));
        line.add("CNI_CONTAINERID=" + name);
        line.add("CNI_NETNS=/run/netns/" + name);
        line.add("CNI_IFNAME=eth0");
        line.add("CNI_PATH=/opt/cni/bin");
        line.add("/opt/cni/bin/" + configuration.path("type").stringValue());
        return a.machine().runWithInput(configuration.toString(), line.toArray(String[]::new));
    }

    /// A plugin's part of the installed network configuration, as a runtime passes it.
    private static ObjectNode configuration(int plugin, String version) {
        String file = a.machine().sh("cat /etc/cni/net.d/zz-warren.conflist");
        JsonNode list = JsonMapper.shared().readTree(file);
        ObjectNode one = (ObjectNode) list.path("plugins").path(plugin);
        return one.without("capabilities").put("cniVersion", version).put("name", "warren");
    }

    private static ObjectNode warren(String version) {
        return configuration(0, version);
    }

    private static void namespace(String name) {
        a.machine().sh("ip netns add " + name);
    }

    /// What the plugin prints for each container.
    private static List<String> callConcurrently(String command, List<String> names) {
        ObjectNode configuration = warren("1.0.0");
        try (var all = Executors.newFixedThreadPool(names.size())) {
            List<CompletableFuture<String>> calls =
                    names.stream()
                            .map(
                                    name ->
                                            CompletableFuture.supplyAsync(
                                                    () ->
                                                            call(command, name, configuration)
                                                                    .orFail()
                                                                    .out(),
                                                    all))
                            .toList();
            return calls.stream().map(CompletableFuture::join).toList();
        }
    }

    @Test
    void aRuleInTheConfigurationOrTheArgumentsIsEnforced() {
        List.of("db", "cache", "web", "guest").forEach(CniTest::namespace);
        ObjectNode closed = warren("1.0.0").put("warren.allow", "web");
        assertTrue(
                call("ADD", "db", closed.deepCopy().put("warren.alow", ""))
                        .out()
                        .contains("warren.alow"));
        String db = call("ADD", "db", closed).orFail().out();
        String cache =
                a.machine()
                        .runWithInput(
                                closed.toString(),
                                "sh",
                                "-c",
                                "CNI_ARGS=warren.allow=guest CNI_COMMAND=ADD CNI_CONTAINERID=cache CNI_NETNS=/run/netns/cache CNI_IFNAME=eth0 /opt/cni/bin/warren")
                        .orFail()
                        .out();
        var _ = callConcurrently("ADD", List.of("web", "guest"));
        List<String> addresses = Manual.find("\"(10[.]100[.0-9]+)/32", db + cache);

        a.assertReaches("web", addresses.getFirst());
        a.assertReaches("guest", addresses.getLast());
        assertFalse(
                a.reaches("guest", addresses.getFirst()) || a.reaches("web", addresses.getLast()));
    }

    @Test
    void theNetworksRuleProtectsANewContainerAndReplacesItsOwnRule() {
        List.of("db", "web", "guest").forEach(CniTest::namespace);
        var _ = callConcurrently("ADD", List.of("web", "guest"));
        a.warren("access", "set", "db", "guest").orFail();
        try {
            String db =
                    call("ADD", "db", warren("1.0.0").put("warren.allow", "web")).orFail().out();
            String address = Manual.find("\"(10[.]100[.0-9]+)/32", db).getFirst();

            assertFalse(a.reaches("web", address));
            a.assertReaches("guest", address);
        } finally {
            a.warren("access", "remove", "db").orFail();
        }
    }

    @Test
    void anEditedFileIsKeptAndARuleOutsideWarrensEntryStopsTheContainer() {
        String file = "/etc/cni/net.d/zz-warren.conflist";
        a.machine().sh("sed -i '1a \"warren.allow\": \"web\",' " + file);
        try {
            assertTrue(a.warren("cni", "enable").orFail().out().contains("edited"));
            assertTrue(a.warren("cni", "disable").orFail().out().contains(file + ".disabled"));
            a.warren("cni", "enable").orFail();
            namespace("db");
            Command.Result add = call("ADD", "db", warren("1.0.0"));
            assertTrue(
                    add.exit() != 0 && add.out().contains("has no effect in " + file),
                    add::toString);
        } finally {
            a.machine().sh("rm -f " + file + "*");
            a.warren("cni", "enable").orFail();
        }
    }

    @Test
    @Tag("long")
    void parallelAddsAndDelsWork() {
        List<String> names = IntStream.range(0, 20).mapToObj(i -> "many" + i).toList();
        names.forEach(CniTest::namespace);
        List<String> results = callConcurrently("ADD", names);
        Set<String> addresses =
                results.stream()
                        .map(out -> JsonMapper.shared().readTree(out).at("/ips/0/address"))
                        .map(JsonNode::stringValue)
                        .collect(toSet());
        assertEquals(names.size(), addresses.size(), results::toString);
        assertEquals(names.size(), callConcurrently("DEL", names).size());
        awaitContainers(a, List.of());
    }

    @Test
    @Tag("long")
    void portsArePublishedAndTrafficIsLimitedByTheirPlugins() {
        namespace("web");
        String json =
                """
                {"portMappings":[{"hostPort":8080,"containerPort":80,"protocol":"tcp"}],
                 "bandwidth":{"ingressRate":100000000,"ingressBurst":10000000,"egressRate":100000000,"egressBurst":10000000}}""";
        List<ObjectNode> chain = new ArrayList<>();
        JsonNode result = null;
        for (int i = 0; i < 3; i++) {
            ObjectNode next = configuration(i, "1.0.0");
            next.set("runtimeConfig", JsonMapper.shared().readTree(json));
            if (result != null) {
                next.set("prevResult", result);
            }
            chain.addFirst(next);
            result = JsonMapper.shared().readTree(call("ADD", "web", next).orFail().out());
        }
        a.machine()
                .start(
                        a.machine().file("/run/iperf.log"),
                        "ip",
                        "netns",
                        "exec",
                        "web",
                        "iperf3",
                        "-s",
                        "-p",
                        "80");
        Await.until(
                "the outsider reaches the published port",
                () -> outsider.succeeds("timeout", "2", "bash", "-c", "</dev/tcp/10.9.0.1/8080"));
        a.machine().sh("timeout 5 bash -c '</dev/tcp/127.0.0.1/8080'");
        // A client of `localhost` tries this address first, and must not wait for a timeout.
        Command.Result ipv6 = a.machine().run("timeout", "5", "bash", "-c", "</dev/tcp/::1/8080");
        assertTrue(ipv6.toString().contains("refused"), ipv6::toString);
        assertTrue(a.machine().sh("tc qdisc").contains("tbf"));
        for (ObjectNode next : chain) {
            next.set("prevResult", result);
        }
        call("CHECK", "web", chain.getLast()).orFail(); // portmap 1.1.1 always fails CHECK
        for (ObjectNode next : chain) {
            call("DEL", "web", next).orFail();
        }
        a.machine().sh("ip netns pids web | xargs kill");
    }

    @Test
    @Tag("long")
    void withoutAnAgentDelSucceedsAndWhatItLeavesIsRemovedLater() {
        namespace("web");
        call("ADD", "web", warren("1.1.0")).orFail();
        String address = address(a);
        a.stopAgent("KILL");
        call("DEL", "web", warren("1.1.0")).orFail();
        namespace("other");
        Command.Result add = call("ADD", "other", warren("1.1.0"));
        assertNotEquals(0, add.exit());
        JsonNode error = JsonMapper.shared().readTree(add.out());
        assertEquals(11, error.path("code").intValue());
        assertEquals("1.1.0", error.path("cniVersion").stringValue());
        assertTrue(error.path("details").stringValue().contains("start"), add.out());
        JsonNode status = JsonMapper.shared().readTree(call("STATUS", "", warren("1.1.0")).out());
        assertEquals(50, status.path("code").intValue());
        a.machine().sh("ip netns delete web");
        a.startAgent();
        awaitContainers(a, List.of());
        call("STATUS", "", warren("1.1.0")).orFail();
        a.machine().sh("ip netns add web");
        ObjectNode again = warren("1.1.0");
        again.putObject("runtimeConfig").putArray("ips").add(address);
        call("ADD", "web", again).orFail();
        assertEquals(address, address(a));
    }

    private static Command.Result netavark(String subcommand) {
        String input =
                """
                {"container_id":"c0ffee","container_name":"web","network":{"name":"warren"},
                 "network_options":{"interface_name":"eth0"}}""";
        String plugin = "/usr/local/libexec/netavark/warren";
        return a.machine().runWithInput(input, plugin, subcommand, "/run/netns/web");
    }

    /// The same as installing a plugin after `warren cni enable`.
    @Test
    @Tag("long")
    void statusReportsAPluginThatNerdctlCannotFind() {
        String problem = "lacks plugins that are in /usr/lib";
        b.machine().sh("rm /opt/cni/bin/bridge");
        Await.until("it is reported", () -> b.json("status").toString().contains(problem));
        b.warren("cni", "enable").orFail();
        Await.until("it is gone", () -> !b.json("status").toString().contains(problem));
    }

    /// Podman 4 selects its backend permanently at its first run, and treats any CNI network as a
    /// sign that the host uses CNI. It only checks that netavark exists.
    @Test
    @Tag("long")
    void enablingDoesNotSwitchANewPodmanToCni() {
        b.warren("cni", "disable").orFail();
        Podman podman = Podman.withoutBackend(b.machine());
        b.machine().sh("install -D /bin/false /usr/local/libexec/podman/netavark");
        b.warren("cni", "enable").orFail();
        assertEquals(
                "netavark",
                podman.podman("info", "--format={{.Host.NetworkBackend}}").orFail().out().strip());
    }

    /// What Podman 5 calls, with and without an agent.
    @Test
    @Tag("long")
    void netavarkStartsTheSamePlugin() {
        namespace("web");
        assertTrue(netavark("info").orFail().out().contains("\"api_version\":\"1.0.0\""));
        assertTrue(netavark("setup").orFail().out().contains(address(a)));
        assertEquals("", netavark("teardown").orFail().out());
        awaitContainers(a, List.of());
        a.stopAgent("KILL");
        assertEquals("", netavark("teardown").orFail().out());
        Command.Result setup = netavark("setup");
        assertEquals(1, setup.exit());
        JsonNode error = JsonMapper.shared().readTree(setup.out());
        assertTrue(error.path("error").stringValue().contains("start it"), setup.out());
        a.startAgent();
    }

    /// "The plugin should output via standard-out a json-serialized version result object", with
    /// "the value of `cniVersion` specified on input".
    @Test
    void addAcceptsReportedVersions() {
        ObjectNode old = warren("0.4.0");
        JsonNode answer = JsonMapper.shared().readTree(call("VERSION", "", old).orFail().out());
        assertEquals("0.4.0", answer.path("cniVersion").stringValue());
        assertEquals(4, answer.path("supportedVersions").size());
        namespace("web");
        for (JsonNode version : answer.path("supportedVersions")) {
            call("ADD", "web", warren(version.stringValue())).orFail();
            call("DEL", "web", warren(version.stringValue())).orFail();
        }
    }

    /// Starting a JVM would make each call many times slower; `./dev bench wide` measures the
    /// calls.
    @Test
    void thePluginStartsNoOtherProgram() {
        namespace("web");
        String script =
                """
                CNI_COMMAND=ADD CNI_CONTAINERID=web CNI_NETNS=/run/netns/web CNI_IFNAME=eth0 \\
                  strace -f -e trace=execve -o /run/trace /opt/cni/bin/warren
                """;
        a.machine().runWithInput(warren("1.0.0").toString(), "sh", "-c", script).orFail();
        String trace = a.machine().sh("grep execve /run/trace");
        assertEquals(1, trace.lines().count(), trace);
    }
}

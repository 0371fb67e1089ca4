// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// The driver and the event stream on one node, with a real Docker on a non-default socket.
/// The host has IPv6 disabled. Docker has its own mount namespace, like the snap, and the agent has
/// only the capabilities and the view of `/proc` that its systemd unit gives it.
@Tag("root")
@Tag("docker")
@Tag("long")
final class DockerDriverTest {
    private static final String HOST = "unix:///run/other.sock";
    private static final String CREATE =
            "docker network create --driver warren --ipam-driver warren --subnet ";

    @AutoClose private static Lan lan;
    private static Docker docker;
    private static WarrenNode node;
    private static String doctorBeforeEnabling;

    @BeforeAll
    static void startNode() throws IOException {
        lan = new Lan();
        node = confinedNode(lan.machine("a", 1));
        node.machine().export("DOCKER_HOST", HOST);
        sh("sysctl -qw net.ipv6.conf.all.disable_ipv6=1 net.ipv6.conf.default.disable_ipv6=1");
        docker = new Docker(node.machine());
        docker.usePrivateMounts();
        docker.start("--host=" + HOST);
        node.init();
        doctorBeforeEnabling = node.warren("doctor").orFail().out();
        node.warren("docker", "enable").orFail();
    }

    private static WarrenNode confinedNode(Machine machine) throws IOException {
        String unit = Files.readString(Path.of("../../packaging/systemd/warren.service"));
        String capabilities =
                Manual.find("CapabilityBoundingSet=(.*)", unit)
                        .getFirst()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll(" ?cap_", ",+");
        machine.write(
                "/run/confined",
                """
                #!/bin/sh
                exec unshare --mount --propagation=slave sh -ec 'mount -t proc -o hidepid=2 proc /proc; exec "$@"' - \\
                    setpriv --no-new-privs --bounding-set=-all%s '%s' "$@"
                """
                        .formatted(capabilities, Dist.launcher()));
        machine.sh("chmod +x /run/confined");
        return new WarrenNode(machine, "/run/confined");
    }

    @AfterEach
    void removeContainers() {
        sh("docker ps -aq | xargs -r docker rm -f");
    }

    private static String sh(String script) {
        return node.machine().sh(script).strip();
    }

    private static void run(String name, String... options) {
        List<String> all = new ArrayList<>(List.of("--stop-signal=KILL"));
        all.addAll(List.of(options));
        docker.run(name, all, "sleep", "infinity");
    }

    /// Waits until a field of the agent's record for a container contains some JSON text.
    private static void awaitRecord(String name, String field, String text) {
        Supplier<String> records = () -> sh("cat /var/lib/warren/containers.json");
        // Shorter than any resync interval, so only an event can satisfy it.
        Await.until(
                name + " has " + text + " in " + field,
                Duration.ofSeconds(25),
                () ->
                        JsonMapper.shared()
                                .readTree(records.get())
                                .valueStream()
                                .filter(it -> it.path("title").stringValue().equals(name))
                                .anyMatch(it -> it.path(field).toString().contains(text)),
                () -> records.get() + node.log());
    }

    private static String address(String name) {
        return sh(
                "docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "
                        + name);
    }

    private static void assertReaches(String from, String to) {
        docker.exec(from, "ping", "-c1", "-w20", address(to)).orFail();
    }

    @Test
    void theAgentReachesNamespacesThatOnlyDockerHasMounted() {
        run("hidden", "--network=warren");
        String key = docker.inspect("hidden", "{{.NetworkSettings.SandboxKey}}");
        assertEquals("tmpfs", sh("stat --file-system --format=%T " + key));
        String found = docker.sh("hidden", "getent ahostsv4 hidden.warren.internal");
        assertTrue(found.startsWith(address("hidden") + " "), found);
        assertTrue(docker.sh("hidden", "ip route show scope link").contains("10.100.0.0/17"));
        assertWhyReachesAnotherNodeFrom("hidden");

        sh("ip link set eth0 mtu 1400; ip route add default via 10.9.0.9");
        try {
            Await.until(
                    "the container's MTU follows the underlay's",
                    () -> docker.sh("hidden", "cat /sys/class/net/eth0/mtu").equals("1320"));
        } finally {
            sh("ip route del default; ip link set eth0 mtu 1500");
        }
    }

    private static void assertWhyReachesAnotherNodeFrom(String container) {
        WarrenNode other = Dist.node(lan, "b", 2);
        other.join(node);
        try {
            other.container("far", null);
            Await.until(
                    "far answers",
                    () -> docker.exec(container, "ping", "-4", "-c1", "-W1", "far").exit() == 0);
            var why = node.json("why", container, "far");
            assertTrue(why.required("good").booleanValue(), why::toString);
        } finally {
            other.warren("leave", "--force").orFail();
            other.machine().close();
        }
    }

    @Test
    void doctorSuggestsEnablingDockerUntilItIsEnabled() {
        assertTrue(doctorBeforeEnabling.contains("`warren docker enable`"), doctorBeforeEnabling);
        String now = node.warren("doctor").out();
        assertFalse(now.contains("`warren docker enable`"), now);
    }

    @Test
    void containersKeepTheirAddresses() {
        run("one", "--network=warren");
        run("two", "--network=warren", "--restart=always");
        awaitRecord("two", "network", "warren");
        List<String> before = List.of(address("one"), address("two"));
        sh("docker stop one; docker restart two");
        assertEquals(before.getLast(), address("two"));
        run("new", "--network=warren");
        sh("docker stop two; docker start one; docker start two");
        assertEquals(before, List.of(address("one"), address("two")));
        sh("kill -9 $(docker inspect -f '{{.State.Pid}}' two)");
        Await.until(
                "the restart policy applies",
                () ->
                        sh("docker inspect -f '{{.RestartCount}} {{.State.Status}}' two")
                                .equals("1 running"));
        assertEquals(before.getLast(), address("two"));
        assertReaches("one", "two");
    }

    @Test
    void unsupportedAddressOptionsAreRefused() {
        for (String option :
                List.of(
                        "--ip-range 10.100.201.0/25",
                        "--gateway 10.100.201.1",
                        "--aux-address x=10.100.201.1")) {
            Command.Result result =
                    node.machine().run("sh", "-c", CREATE + "10.100.201.0/24 red " + option);
            assertTrue(
                    result.err().contains(option.split(" ", 2)[0] + " is not supported"),
                    result.toString());
        }
        sh(CREATE + "10.100.201.0/24 red");
        run("notLeaked", "--network=red", "--ip=10.100.201.1");
    }

    @Test
    void anInternalNetworkHasNoDefaultRoute() {
        sh(CREATE + "10.100.200.0/24 --internal back");
        run("one", "--network=back");
        run("two", "--network=back");
        assertReaches("one", "two");
        assertEquals("", sh("docker exec one ip route show default"));
        awaitRecord("two", "network", "back");
    }

    @Test
    void containersMayDisableIpv6() {
        run("peer", "--network=warren");
        for (String scope : List.of("all", "default")) {
            run(
                    scope + "-off",
                    "--network=warren",
                    "--sysctl=net.ipv6.conf." + scope + ".disable_ipv6=1");
            assertReaches(scope + "-off", "peer");
        }
        sh("docker network disconnect warren all-off; docker network connect warren all-off");
        assertReaches("all-off", "peer");
        run(
                "endpoint",
                "--network=name=warren,driver-opt=com.docker.network.endpoint.sysctls=net.ipv6.conf.IFNAME.disable_ipv6=1");
        assertReaches("endpoint", "peer");
        assertEquals("", sh("docker exec endpoint ip -6 address show scope global"));
    }

    @Test
    void theAgentReconnectsAfterDockerRestarts() {
        run("kept", "--network=warren", "--restart=always");
        awaitRecord("kept", "network", "warren");
        String before = address("kept");
        docker.stop();
        docker.start("--host=" + HOST);
        sh("docker rename kept renamed");
        awaitRecord("renamed", "address", '"' + before + '"');
    }

    @Test
    void composeKeepsItsSetOfAddresses() {
        run("bystander", "--network=warren");
        node.machine()
                .write(
                        "/run/compose.yaml",
                        """
    services:
      db: &service
        image: empty
        container_name: db
        command: sleep infinity
        stop_signal: KILL
        volumes: ["/bin:/bin:ro", "/lib:/lib:ro", "/lib64:/lib64:ro", "/usr:/usr:ro"]
      app: {<<: *service, container_name: app, depends_on: [db]}
    networks:
      default: {name: warren, external: true}
    """);
        sh("docker compose -f /run/compose.yaml up -d");
        awaitRecord("app", "network", "warren");
        // As on a bridge, containers that start together can swap addresses before Docker 29.
        Set<String> before = Set.of(address("db"), address("app"));
        for (String command : List.of("restart", "up -d --force-recreate")) {
            sh("docker compose -f /run/compose.yaml " + command);
            assertEquals(before, Set.of(address("db"), address("app")), command);
        }
    }

    @Test
    void namesFollowEvents() {
        run(
                "db",
                "--network=warren",
                "--hostname=broker1",
                "--network-alias=s3.shop.test",
                "--health-cmd=test ! -e /tmp/ill",
                "--health-interval=1s",
                "--health-retries=1");
        for (String alias : List.of("broker1", "s3.shop.test", sh("docker ps -q"))) {
            awaitRecord("db", "aliases", alias);
        }
        sh("docker network create local; docker network connect --alias Cache local db");
        run("web", "--network=warren", "--link=db:sql");
        awaitRecord("web", "links", "{\"sql\":\"db\"}");
        sh("docker network connect local web; docker exec db touch /tmp/ill");
        awaitRecord("web", "engineNames", "[\"cache\"]");
        awaitRecord("db", "healthy", "false");
        sh("docker network disconnect local db; docker rename web api.v2");
        awaitRecord("api.v2", "engineNames", "[]");
    }

    @Test
    @Tag("long")
    void aRollingUpdateReportsOnlyWhatHappened() throws IOException {
        StandInImages.busybox(docker);
        String compose =
                """
        name: rolling
        services:
          app: {image: busybox, command: sleep 1d, stop_signal: KILL, ports: ["18080:80"]}
          job: {image: busybox, command: sleep 1d, stop_signal: KILL}
        networks: {default: {name: warren, external: true}}
        """;
        node.machine().write("/run/compose.yaml", compose);
        String update =
                "COMPOSE_FILE=/run/compose.yaml '"
                        + Manual.ROOT.resolve("examples/traefik/rolling-update")
                        + "' 2>&1 ";
        sh("docker compose --file /run/compose.yaml up --detach");
        String success = sh(update + "job");
        assertFalse(success.contains("No stopped containers"), success);
        String before = sh("docker ps --quiet");
        String conflict = sh("! " + update + "app");
        assertTrue(conflict.contains("cannot publish the same port"), conflict);
        assertFalse(conflict.contains("healthy"), conflict);
        assertEquals(before, sh("docker ps --all --quiet"));
    }

    @Test
    @Tag("long")
    void theAdviceAboutDiscoveryWorks() {
        sh("mkdir -p /etc/warren; echo 'discovery = blue' >>/etc/warren/agent.conf");
        try {
            node.upgrade("/run/confined");
            sh(CREATE + "10.100.222.0/24 blue");
            run("web", "--network=blue", "--label=warren.share=warren");
            node.awaitProblem("adopt the network");
            node.warren("network", "create", "blue").orFail();
            String client = "docker --host=unix:///run/warren/discovery/docker.sock ";
            Await.until("web is listed", () -> sh(client + "ps || true").contains("Up on a"));
            assertFalse(sh(client + "ps").contains("years ago"));
            assertEquals("/web", sh(client + "inspect --format={{.Name}} web@a"));
            run(
                    "proxy",
                    "--network=host",
                    "--label=warren.share=warren",
                    "--volume=/run/warren/discovery:/discovery");
            node.awaitProblem("the host reaches only the default network");
            node.awaitProblem("serve = PORT");
            removeContainers();
            node.warren("network", "remove", "blue").orFail();
            sh("docker network rm blue");
        } finally {
            sh("sed -i '/^discovery/d' /etc/warren/agent.conf");
            node.upgrade("/run/confined");
        }
    }
}

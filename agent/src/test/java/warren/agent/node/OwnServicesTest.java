// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.container.AccessRule;
import warren.cluster.node.FastCurves;
import warren.net.IpAddress;

/// Two Compose projects with the same service names on one network, on three agents in memory.
@ExtendWith(FastCurves.class)
class OwnServicesTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private DockerHosts hosts;
    private DockerHost a;
    private DockerHost b;
    private DockerHost c;

    @BeforeEach
    void start() throws IOException {
        hosts = new DockerHosts(directory, 3);
        a = hosts.all.get(0);
        b = hosts.all.get(1);
        c = hosts.all.get(2);
    }

    @Test
    void aNameStaysWithinItsProjectWhileTheProjectHasAContainerAnywhere() throws IOException {
        IpAddress own = a.up("shop-cache-1", false);
        IpAddress other = b.up("staging-cache-1", false);
        IpAddress client = c.up("shop-web-1", false);
        hosts.pass(2);
        assertEquals(Set.of(own), c.resolve(client, "cache"));
        assertTrue(c.why("shop-web-1", "cache").contains("which hides staging-cache-1"));

        a.docker.stop("shop-cache-1");
        hosts.pass(2);
        assertEquals(Set.of(), c.resolve(client, "cache"), "stopped");

        a.agent.restart(); // Docker has not started yet
        hosts.agents.pass(Duration.ofSeconds(15));
        assertEquals(Set.of(), c.resolve(client, "cache"), "after a restart of its agent");

        a.powerOff();
        hosts.pass(30);
        c.restartAgent(hosts.agents);
        hosts.pass(10);
        assertEquals(Set.of(), c.resolve(client, "cache"), "unreachable");
        assertTrue(c.why("shop-web-1", "cache").contains("only its own Compose project"));

        a.boot(hosts.agents);
        a.docker.remove("shop-cache-1");
        hosts.pass(30);
        assertEquals(Set.of(other), c.resolve(client, "cache"), "removed");
    }

    @Test
    void dockersResolverMayNotAnswerWithAnotherProjectsServiceOrWithheldData() throws IOException {
        a.up("shop-cache-1", false);
        a.runWithData("db");
        hosts.pass(2);
        for (String name : List.of("shop-web-1", "staging-cache-1", "staging-queue-1")) {
            b.up(name, false);
        }
        b.runWithData("standby", "db");
        hosts.pass(4);
        assertEquals(Set.of("cache", "db"), b.agent.host().namespaces().guardedNames);
        assertEquals(Set.of(), a.agent.host().namespaces().guardedNames);
    }

    @ParameterizedTest
    @CsvSource({
        "web:80, shop-web-1",
        "web.warren, shop-web-1",
        "web.staging, staging-web-1 staging-web-2",
        "web web.staging, shop-web-1 staging-web-1 staging-web-2",
        "proxy, edge-proxy-1",
        "web.shop, shop-web-1",
        "web.other, ''"
    })
    void aRuleAdmitsAnotherProjectsServiceOnlyIfItHasNoneOrNamesTheProject(
            String rule, String expected) throws IOException {
        Map<IpAddress, String> clients = new HashMap<>();
        clients.put(a.up("staging-web-1", false), "staging-web-1");
        for (String name : List.of("shop-web-1", "staging-web-2", "edge-proxy-1")) {
            clients.put(b.up(name, false), name);
        }
        IpAddress db = a.up("shop-db-1", false, AccessRule.OPTION, rule);
        hosts.pass(3);
        assertEquals(
                expected,
                a.admitted(db).stream()
                        .map(clients::get)
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void aRuleFollowsTheProjectsContainers() throws IOException {
        IpAddress db = a.up("shop-db-1", false, AccessRule.OPTION, "web");
        IpAddress stagingDb = a.up("staging-db-1", false, AccessRule.OPTION, "web");
        IpAddress stagingWeb = b.up("staging-web-1", false);
        hosts.pass(3);
        assertEquals(Set.of(stagingWeb), a.admitted(db), "shop has no service web");

        c.docker.create("shop-web-1", DockerHost.compose("shop", "web"), Map.of());
        hosts.pass(2);
        assertEquals(Set.of(), a.admitted(db));
        assertEquals(Set.of(stagingWeb), a.admitted(stagingDb));
        String report = b.why("staging-web-1", "shop-db-1");
        assertTrue(
                report.contains("belongs to another project") && report.contains("web.staging"),
                report);

        a.restartAgent(hosts.agents);
        assertEquals(Set.of(), a.admitted(db));
        assertEquals(Set.of(stagingWeb), a.admitted(stagingDb));
    }

    @Test
    void theFirstRulesetOfARestartedAgentKnowsTheProjectsOwnServices() throws IOException {
        IpAddress db = a.up("shop-db-1", false, AccessRule.OPTION, "web");
        a.up("staging-db-1", false, AccessRule.OPTION, "web");
        IpAddress web = a.up("shop-web-1", false);
        b.up("staging-web-1", false);
        hosts.pass(15);

        Set<Set<IpAddress>> seen = new HashSet<>();
        a.agent.host().filter().onLoad(() -> seen.add(a.admitted(db)));
        a.restartAgent(hosts.agents);
        hosts.pass(2);
        assertEquals(Set.of(Set.of(web)), seen);
    }
}

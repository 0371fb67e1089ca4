// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import warren.lab.DnsProbe;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Deployment;
import warren.systemtest.Upstreams;

/// DNS behavior that a Docker bridge does not have; [ParityScenarios] covers the rest. `client`
/// runs on a. `web` has the replicas `a1` and `a2` on a, and `b1` and `b2` on b.
record DockerDnsChecks(DockerCluster cluster, Deployment deployment) {
    private static final String ALL_REPLICAS = "<a1> <a2> <b1> <b2>";

    Stream<DynamicTest> all() {
        startReplicas();
        return Stream.of(
                dynamicTest(
                        "the qualified name has both address families",
                        this::theQualifiedNameHasBothAddressFamilies),
                dynamicTest("the link-local resolver answers", this::theLinkLocalResolverAnswers),
                dynamicTest(
                        "requests spread over the replicas on all hosts",
                        this::requestsSpreadOverTheReplicasOnAllHosts),
                dynamicTest(
                        "unhealthy replicas are left out",
                        this::unhealthyReplicasAreLeftOutWhileAHealthyOneExists),
                dynamicTest(
                        "names resolve while the agent is stopped",
                        () -> externalAndSameHostNamesResolveWhileTheAgentIsDown("TERM")),
                dynamicTest(
                        "names resolve after the agent is killed",
                        () -> externalAndSameHostNamesResolveWhileTheAgentIsDown("KILL")),
                dynamicTest(
                        "restarting the client's agent never denies a name",
                        () -> assertNeverDeniedDuringRestart(cluster.a, "TERM")),
                dynamicTest(
                        "killing the client's agent never denies a name",
                        () -> assertNeverDeniedDuringRestart(cluster.a, "KILL")),
                dynamicTest(
                        "killing the server's agent never denies a name",
                        () -> assertNeverDeniedDuringRestart(cluster.b, "KILL")));
    }

    private void startReplicas() {
        for (String name : List.of("a1", "a2", "b1", "b2")) {
            deployment.start(
                    hostOf(name), name, "--network=warren --network-alias=web --hostname=" + name);
        }
    }

    private Docker hostOf(String container) {
        return container.startsWith("a") ? cluster.onA : cluster.onB;
    }

    private String dig(String query) {
        return deployment.dig("client", query);
    }

    private void awaitAnswer(String query, String expected) {
        deployment.awaitAnswer("client", query, expected);
    }

    private void theQualifiedNameHasBothAddressFamilies() {
        String ipv6 =
                cluster.onB.inspect("b1", "{{.NetworkSettings.Networks.warren.GlobalIPv6Address}}");
        assertEquals("<b1>", dig("b1.warren.internal"));
        assertEquals(
                InetAddress.ofLiteral(ipv6), InetAddress.ofLiteral(dig("b1.warren.internal AAAA")));
    }

    private void theLinkLocalResolverAnswers() {
        assertEquals("<b1>", dig("b1 @169.254.1.1"));
        assertEquals(Upstreams.EXTERNAL, dig("www.example @169.254.1.1"));
        String found =
                deployment.firstLookup("--network=warren --dns=169.254.1.1", "b1 www.example");
        assertEquals("<b1> " + Upstreams.EXTERNAL, deployment.normalize(found));
    }

    /// Counts real requests, because glibc sorts the addresses in an answer (RFC 3484).
    private void requestsSpreadOverTheReplicasOnAllHosts() {
        String replies =
                deployment.sh(
                        "client", "for i in $(seq 200); do busybox wget -qO- web/hostname; done");
        Map<String, Integer> requests = new TreeMap<>();
        replies.lines().forEach(replica -> requests.merge(replica, 1, Integer::sum));
        System.out.println("Requests per replica: " + requests);
        assertEquals(Set.of("a1", "a2", "b1", "b2"), requests.keySet());
        // Five standard deviations below the mean of a uniform random choice.
        assertTrue(Collections.min(requests.values()) >= 19, requests.toString());
    }

    private void unhealthyReplicasAreLeftOutWhileAHealthyOneExists() {
        List<String> options =
                List.of(
                        "--network=warren",
                        "--network-alias=checked",
                        "--health-cmd=test ! -e /tmp/unhealthy",
                        "--health-interval=500ms",
                        "--health-retries=1");
        List<String> replicas = List.of("a3", "b3");
        try {
            for (String name : replicas) {
                hostOf(name).run(name, options, Deployment.HTTPD);
                deployment.recordAddresses(hostOf(name), name);
            }
            awaitAnswer("checked", "<a3> <b3>");
            cluster.onB.sh("b3", "touch /tmp/unhealthy");
            awaitAnswer("checked", "<a3>");
            assertEquals("<b3>", dig("b3"));
            cluster.onA.sh("a3", "touch /tmp/unhealthy");
            awaitAnswer("checked", "<a3> <b3>");
            cluster.onB.sh("b3", "rm /tmp/unhealthy");
            awaitAnswer("checked", "<b3>");
        } finally {
            replicas.forEach(name -> hostOf(name).docker("rm", "--force", name));
        }
    }

    private void externalAndSameHostNamesResolveWhileTheAgentIsDown(String signal) {
        cluster.a.stopAgent(signal);
        try {
            // After a crash the first datagram is refused (docs/reference/engines.md), and glibc
            // retries at once.
            String first = deployment.sh("client", "getent ahostsv4 www.example");
            assertTrue(first.startsWith(Upstreams.EXTERNAL + " "), first);
            assertEquals(Upstreams.EXTERNAL, dig("www.example"));
            assertEquals("<a1>", dig("a1"));
        } finally {
            cluster.a.startAgent();
            awaitAnswer("web", ALL_REPLICAS);
        }
    }

    private void assertNeverDeniedDuringRestart(WarrenNode node, String signal) throws IOException {
        Map<DnsProbe.Outcome, Integer> outcomes = new TreeMap<>();
        try (NetworkNamespace client = NetworkNamespace.open(cluster.onA.namespace("client"))) {
            var restart =
                    CompletableFuture.runAsync(
                            () -> {
                                node.stopAgent(signal);
                                node.startAgent();
                                node.awaitAlivePeers(1);
                                awaitAnswer("web", ALL_REPLICAS);
                            });
            while (!restart.isDone()) {
                outcomes.merge(
                        client.run(() -> DnsProbe.query("b1", Duration.ofMillis(200))),
                        1,
                        Integer::sum);
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
            restart.join();
        }
        assertTrue(outcomes.containsKey(DnsProbe.Outcome.ANSWER), outcomes.toString());
        assertFalse(outcomes.containsKey(DnsProbe.Outcome.NXDOMAIN), outcomes.toString());
        assertFalse(outcomes.containsKey(DnsProbe.Outcome.NODATA), outcomes.toString());
    }
}

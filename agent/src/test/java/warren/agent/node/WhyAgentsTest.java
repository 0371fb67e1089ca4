// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.container.ContainerNames;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.FastCurves;
import warren.control.Attempt;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.NetworkRequest;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// `warren why` between whole agents in memory. `web` runs on a and `db` on b, and c only asks.
@ExtendWith(FastCurves.class)
class WhyAgentsTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private Agents.Agent c;
    private MemoryContainer web;
    private MemoryContainer db;

    @BeforeEach
    void threeNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        pass(5);
        web = MemoryContainer.start(a, "web", null, null);
        db = server(b, "db", null);
        pass(20);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    /// Starts a container that listens on TCP port 80.
    private static MemoryContainer server(Agents.Agent on, String name, String rule)
            throws IOException {
        MemoryContainer container = MemoryContainer.start(on, name, null, rule);
        on.host().namespaces().listen(container.address(), true, "0.0.0.0", 80);
        return container;
    }

    private static WhyResult why(Agents.Agent on, String from, String to) throws IOException {
        return on.daemon().call(Routes.WHY, new WhyRequest(from, to));
    }

    /// Asks on every node. Each expected row is a node and an outcome, as in "b CONNECTED".
    private WhyResult assertRows(String from, String to, String... rows) throws IOException {
        WhyResult last = null;
        for (Agents.Agent on : agents.all()) {
            last = why(on, from, to);
            assertEquals(
                    List.of(rows),
                    last.attempts().stream().map(it -> it.node() + " " + it.outcome()).toList(),
                    last::jsonText);
            assertEquals(
                    Stream.of(rows).allMatch(it -> it.endsWith("CONNECTED")),
                    last.good(),
                    last::jsonText);
        }
        return last;
    }

    private static void assertSays(String text, WhyResult why) {
        assertTrue(why.verdict().contains(text), why::verdict);
    }

    @Test
    void theSourcesOwnNodeConnectsOnceFromTheContainer() throws IOException {
        WhyResult why = why(c, "web", "db:80");

        assertEquals("web reaches db:80", why.headline());
        assertEquals(
                List.of(web.address() + " " + db.address() + ":80"),
                a.host().namespaces().attempts);
        assertEquals(List.of(), c.host().namespaces().attempts);
        assertEquals(List.of(), why.diagnoses());
    }

    @Test
    void distinguishesTheReasonsForAClosedPort() throws IOException {
        b.host().namespaces().listen(db.address(), true, "127.0.0.1", 81);
        server(b, "vault", "backup");
        pass(5);

        assertSays("db does listen on 80)", assertRows("web", "db:82", "b NOTHING_LISTENS"));
        assertSays("is bound to 127.0.0.1", assertRows("web", "db:81", "b LOCALHOST_ONLY"));
        assertSays(
                "add \"web:80\" to the rule", assertRows("web", "vault:80", "b REFUSED_BY_RULE"));
        agents.network()
                .connect((one, other) -> !Set.of(one, other).equals(Set.of(a.host(), b.host())));
        assertEquals(
                Attempt.Outcome.NO_PATH, why(a, "web", "db:80").attempts().getFirst().outcome());
    }

    @Test
    void aConnectionDisprovesWhatUnansweredPingsSuggest() throws IOException {
        b.host().dropPings();

        WhyResult why = assertRows("web", "db:80", "b CONNECTED");

        assertEquals(List.of(), why.diagnoses());
        assertEquals(List.of(), why.steps().stream().filter(CheckLine::isBad).toList());
        assertNull(why.attempts().getFirst().mtu(), "no size was shown to pass");
    }

    @Test
    void withoutAPortItTriesOneThatTheRuleAdmits() throws IOException {
        server(b, "vault", "web:5432");
        pass(5);

        assertSays("a TCP connection on port 5432", assertRows("web", "vault", "b CONNECTED"));
        assertRows("db", "vault", "b REFUSED_BY_RULE");
    }

    @Test
    void everyReplicaHasItsOwnRow() throws IOException {
        server(a, "app", null);
        server(b, "app", "none");
        pass(5);

        WhyResult why = assertRows("web", "app:80", "a CONNECTED", "b REFUSED_BY_RULE");
        assertEquals("web reaches app:80 on only 1 of 2 connections", why.headline());
        assertEquals("b", why.causeList().getFirst().node());
        assertRows("web", "app.nearest.warren.internal:80", "a CONNECTED");
        assertEquals(
                List.of("a", "b"),
                assertRows("app", "db:80", "b CONNECTED", "b CONNECTED").attempts().stream()
                        .map(Attempt::sourceNode)
                        .toList());
    }

    @Test
    void aReplicaOnALostNodeIsListedAlthoughDnsAvoidsIt() throws IOException {
        server(a, "db", null);
        agents.network().connect((one, other) -> one != b.host() && other != b.host());
        pass(40);

        WhyResult why = why(a, "web", "db:80");

        assertEquals("web reaches db:80 on only 1 of 2 connections", why.headline());
        assertTrue(why.evidence().getLast().endsWith("not reachable: db on b"), why::jsonText);
        assertEquals("cannot test every connection from db to web", why(a, "db", "web").headline());
    }

    @Test
    void aContainerOnTwoNetworksUsesTheSharedOne() throws IOException {
        String front = subnet("front");
        String back = subnet("back");
        attach(a, "proxy", front + 2);
        attach(b, "app", front + 40, back + 40);
        attach(c, "store", back + 70);
        pass(10);

        assertSays("(network front)", assertRows("proxy", "app:80", "b CONNECTED"));
        assertSays("(network back)", assertRows("store", "app:80", "b CONNECTED"));
        assertSays("(network front)", assertRows("app", "proxy:80", "a CONNECTED"));
        assertSays("(network back)", assertRows("app", "store:80", "c CONNECTED"));
        assertSays(
                "web and app share no network (web is on the network warren; app is on the networks back, front)",
                assertRows("web", "app:80", "b ISOLATED"));
        assertSays("connect to the name app", assertRows("proxy", back + "40:80", "b ISOLATED"));
        assertSays(
                "c and app share no network (c is a node, so it reaches only the default network; app is on the networks back, front)",
                assertRows("c", "app:80", "b ISOLATED"));
        assertSays("connect to the name app", assertRows("proxy", "app.back:80", "b ISOLATED"));
        assertSays("proxy and store share no", assertRows("proxy", "store.back.:80", "c ISOLATED"));
        assertThrows(RefusedException.class, () -> why(a, "web", "store.front:80"));

        server(b, "vault", "web");
        pass(5);
        assertSays("vault also has an access rule", assertRows("proxy", "vault:80", "b ISOLATED"));
    }

    @Test
    void theAdviceKeepsProtectedContainersClosed() throws IOException {
        String back = subnet("back");
        var created =
                a.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("sealed", null, true));
        String sealed = created.get().networks().getFirst().subnet().replaceFirst("0/.*", "");
        attach(b, "store", back + 40);
        attach(c, "vault", sealed + 40);
        MemoryContainer.start(a, "admin", null, "none");
        pass(10);

        assertAdvises(
                "store",
                "db:80",
                "add db on b to the network store-db with the access rule \"store:80\"");
        assertAdvises(
                "admin",
                "store:80",
                "add admin on a to the network back with the access rule \"none\"");
        assertAdvises("web", "store:80", "add web on a to the network back, with");
        assertAdvises(
                "vault",
                "db:80",
                "add db on b to the network vault-db with the access rule \"vault:80\"");

        attach(c, "cache", back + 70);
        pass(10);
        assertAdvises(
                "web",
                "store:80",
                "add store on b to the network web-store with the access rule \"web:80\"");
    }

    private void assertAdvises(String from, String to, String step) throws IOException {
        for (Agents.Agent on : agents.all()) {
            List<Remedy> remedies = why(on, from, to).causeList().getFirst().remedies();
            assertEquals(1, remedies.size());
            assertTrue(remedies.getFirst().text().contains(step), remedies::toString);
        }
    }

    /// Creates a network, and returns its addresses without their last number.
    private String subnet(String name) throws IOException {
        var created = a.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest(name, null, false));
        pass(5);
        return created.get().networks().getFirst().subnet().replaceFirst("0/.*", "");
    }

    /// Attaches one container to several networks, as Docker does.
    private static void attach(Agents.Agent on, String name, String... addresses)
            throws IOException {
        Attachments attachments = on.daemon().running().components().dataPlane.attachments;
        for (String text : addresses) {
            String key = "(unnamed) " + text;
            IpAddress address = attachments.reserve(key, IpPrefix.of(IpAddress.parse(text)));
            attachments.assign(key, key, null);
            on.host().containers().allowAnotherLink();
            attachments.handOver(key, Path.of("/run/docker/netns", name));
            attachments.settleRules(Map.of(key, Optional.empty()));
            attachments.setNames(Map.of(key, ContainerNames.of(name)));
            on.host().namespaces().listen(address, true, "0.0.0.0", 80);
        }
    }

    @Test
    void aNodeIsTriedOnlyAtItsOverlayAddress() throws IOException {
        b.host().namespaces().listen(null, true, "0.0.0.0", 9100);
        b.host().namespaces().listen(null, true, "0.0.0.0", 22);
        b.configure("serve = 9100, 9101");
        pass(10);

        assertSays(
                "web reaches b:9100",
                assertRows("web", b.status().node().id() + ":9100", "b CONNECTED"));
        String underlay = b.host().address() + ":9100";
        assertEquals(
                "cannot test whether web reaches " + underlay, why(c, "web", underlay).headline());
        assertSays("add 22 to `serve`", assertRows("web", "b:22", "b REFUSED_BY_RULE"));
        assertEquals(
                List.of(),
                assertRows("a", "b:9101", "b NOTHING_LISTENS").causeList().getFirst().evidence());
        for (String outside :
                List.of(
                        "192.0.2.1:80",
                        "127.0.0.1:80",
                        "[::1]:80",
                        "[::ffff:" + db.address() + "]:80")) {
            assertThrows(RefusedException.class, () -> why(c, "web", outside), outside);
        }
        assertEquals(
                List.of(),
                a.host().namespaces().attempts.stream()
                        .filter(it -> !it.contains(" 10.100."))
                        .toList());
    }

    @Test
    void aUdpPortGetsAPrediction() throws IOException {
        b.host().namespaces().listen(db.address(), false, "0.0.0.0", 53);

        assertEquals(
                "prediction: web reaches db:53/udp",
                assertRows("web", "db:53/udp", "b CONNECTED").headline());
        assertRows("web", "db:80/udp", "b NOTHING_LISTENS");
        assertEquals(List.of(), a.host().namespaces().attempts);
    }

    @Test
    void anotherMemberCannotUseUpTheLocalRateLimit() throws IOException {
        server(a, "db", null);
        server(c, "db", null);
        pass(5);
        var refused =
                assertThrows(
                        RefusedException.class,
                        () -> {
                            for (int i = 0; i < 1000; i++) {
                                why(c, "web", "db:80");
                            }
                        });

        assertTrue(refused.getMessage().startsWith("a has tried too many"), refused::getMessage);
        assertTrue(why(a, "web", "db:80").good());
        pass(1);
        assertTrue(why(c, "web", "db:80").good());
    }

    @ParameterizedTest
    @ValueSource(ints = {1100, 2000})
    void aPathThatHasJustBecomeSlowIsReportedAsWorking(int millis) throws IOException {
        agents.network().slowDown(Duration.ofMillis(millis));

        for (String to : List.of("db:80", "db", "b")) {
            WhyResult why = assertRows("web", to, "b CONNECTED");
            assertEquals(
                    List.of("slow-path"), why.diagnoses().stream().map(Diagnosis::code).toList());
        }
    }

    /// The pause outlasts the first attempt and the tests of the tunnel.
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 6})
    void aSlowPathThatPausesIsNotTakenForABrokenPath(int askAfterSeconds) throws IOException {
        agents.network().slowDown(Duration.ofSeconds(2));
        pass(40);
        assertTrue(why(a, "web", "db:80").good());

        assertFindsClosedPortDespitePause(Duration.ofSeconds(13), askAfterSeconds);
    }

    /// No earlier command has measured the round trip. BBR pauses each end for two round trips.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void theFirstCommandOnASlowPathOutlastsThePausesOfBothEnds(int askAfterSeconds)
            throws IOException {
        agents.network().slowDown(Duration.ofSeconds(2));
        pass(40);

        assertFindsClosedPortDespitePause(Duration.ofSeconds(8), askAfterSeconds);
    }

    private void assertFindsClosedPortDespitePause(Duration pause, int askAfterSeconds)
            throws IOException {
        agents.network().pause(pause);
        pass(askAfterSeconds);

        WhyResult why = why(a, "web", db.address() + ":81");

        assertEquals(
                Attempt.Outcome.NOTHING_LISTENS,
                why.attempts().getFirst().outcome(),
                why::jsonText);
    }

    @Test
    void aConnectionToANodeThatHasLongBeenSilentIsTriedOnlyOnce() throws IOException {
        agents.cutOff(b);
        pass(40);

        WhyResult why = why(a, "web", db.address() + ":80");

        assertFalse(why.good(), why::jsonText);
        assertEquals(
                List.of(web.address() + " " + db.address() + ":80"),
                a.host().namespaces().attempts);
    }

    @ParameterizedTest
    @CsvSource({
        "2, true, web, db:80",
        "2, false, web, db:80",
        "3, true, web, db:80",
        "3, false, web, db:80",
        "2, true, a, b",
        "3, false, a, b"
    })
    void aSlowPathThatStaysSilentIsReportedBeforeAnOlderCommandGivesUp(
            int roundTripSeconds, boolean measured, String from, String to) throws IOException {
        agents.network().slowDown(Duration.ofSeconds(roundTripSeconds));
        pass(40);
        if (measured) {
            assertTrue(why(a, "web", "db:80").good());
        }

        agents.network().pause(Duration.ofMinutes(1));
        long startNanos = a.host().nanoTime();
        WhyResult why = why(a, from, to);

        assertEquals(Attempt.Outcome.NO_PATH, why.attempts().getFirst().outcome(), why::jsonText);
        Duration time = Duration.ofNanos(a.host().nanoTime() - startNanos);
        assertTrue(time.toSeconds() < 20, time::toString);
    }

    @Test
    void onASlowPathTheTestsRunOnceAndEndBeforeAnOlderCommandGivesUp() throws IOException {
        server(b, "vault", "web:80");
        pass(5);
        agents.network().slowDown(Duration.ofSeconds(2));
        long startNanos = a.host().nanoTime();

        assertTrue(why(c, "web", "vault").good());

        Duration time = Duration.ofNanos(a.host().nanoTime() - startNanos);
        assertTrue(time.toSeconds() < 20, time::toString);
        pass(30);
        assertEquals(1, a.host().namespaces().attempts.size());
    }

    @Test
    void aSourceWithoutDnsReachesOnlyTheAddress() throws IOException {
        a.host().namespaces().dnsBlocked = true;

        assertEquals(
                "web reaches db:80 by address, but not by name", why(c, "web", "db:80").headline());
        assertRows("web", db.address() + ":80", "b CONNECTED");
    }

    @Test
    void saysIfItLeavesOutReplicas() throws IOException {
        for (int i = 0; i < 9; i++) {
            String key = "worker-" + i;
            server(a, key, null);
            a.daemon()
                    .running()
                    .components()
                    .dataPlane
                    .attachments
                    .setNames(Map.of(key, ContainerNames.of(key, List.of("worker"), "")));
        }

        WhyResult why = why(a, "worker", "db:80");

        assertEquals(8, why.attempts().size());
        assertEquals(List.of("only 8 of the 9 replicas of worker were tested"), why.evidence());
    }

    @Test
    void anAgentThatWasBusyIsAskedAgain() throws IOException {
        b.host().namespaces().listen(db.address(), true, "127.0.0.1", 81);
        for (Agents.Agent busy : List.of(a, b)) {
            busy.host().dropAgentDatagrams(true);
            agents.network()
                    .after(
                            Duration.ofMillis(busy == a ? 6300 : 3700),
                            () -> busy.host().dropAgentDatagrams(false));

            assertSays("only on localhost", why(busy == a ? c : a, "web", "db:81"));
            pass(20);
        }
    }

    @Test
    void saysWhyAnAddressIsNotTriedEvenIfTheSourcesNodeIsLost() throws IOException {
        agents.network().connect((one, other) -> one != a.host() && other != a.host());

        assertSays(
                "only addresses in the overlay network", why(c, "web", b.host().address() + ":80"));
    }

    @Test
    void aNodeThatSeemsSilentGetsASecondAttempt() throws IOException {
        List<String> attempts = a.host().namespaces().attempts;
        agents.network().connect((_, _) -> attempts.size() > 1);
        WhyResult why = why(a, "web", "db:80");
        assertEquals("web reaches db:80", why.headline(), why::jsonText);
    }

    @Test
    void anOutageAfterTheHandshakeIsNotTakenForASmallMtu() throws IOException {
        agents.network().slowDown(Duration.ofMillis(100));
        for (int millis = 100; millis < 1000; millis += 50) {
            agents.network()
                    .after(Duration.ofMillis(millis), () -> agents.network().filterTunnels(0));
            WhyResult why = why(a, "web", "db:80");
            assertFalse(why.jsonText().contains("mtu-black-hole"), why::jsonText);
            pass(1);
            agents.network().filterTunnels(Integer.MAX_VALUE);
            pass(30);
        }
    }

    @Test
    void aPathThatKeepsLosingLargePacketsStalls() throws IOException {
        agents.network().filterTunnels(1300);
        assertSays(
                "transfers hang: small packets pass, but those of 1420 bytes are lost",
                why(a, "web", "db:80"));
    }

    @Test
    void aStableNameIsJudgedByTheReplicasThatItLeadsTo() throws IOException {
        server(c, "db", null);
        b.powerOff();
        pass(30);

        WhyResult why = why(a, "web", "db.vip.warren.internal");

        assertEquals("web reaches db.vip.warren.internal", why.headline(), why::jsonText);
        assertTrue(why.evidence().toString().contains("not reachable: db on b"), why::jsonText);
    }

    @ParameterizedTest
    @CsvSource({
        "db.vip:80, only with its domain",
        "db.all:80, only with its domain",
        "bd.VIP.warren.internal.:80, service bd has no running replica"
    })
    void namesTheMistakeInAStableName(String to, String expected) {
        String message = assertThrows(RefusedException.class, () -> why(a, "web", to)).getMessage();
        assertTrue(message.contains(expected), message);
    }
}

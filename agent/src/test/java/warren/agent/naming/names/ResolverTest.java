// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.Settings.Ipv6Answers;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Protections;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// From containers to responses, on node `self` (10.100.0.x) with one peer (10.100.1.x).
class ResolverTest implements Resolver.Directory {
    private final Map<IpAddress, CompletableFuture<?>> admissions = new HashMap<>();
    private static final String LONG = "a".repeat(60) + ".s3.shop.test";
    private static final String APP = "10.100.0.3";
    private static final String BLUE = "10.100.200.2";

    private final List<Container> here =
            new CopyOnWriteArrayList<>(
                    List.of(
                            docker(APP, "app"),
                            docker("10.100.0.2", "shop-web-1", "web"),
                            docker(BLUE, "client")));
    private final List<Container> there =
            new CopyOnWriteArrayList<>(
                    List.of(
                            docker("10.100.1.2", "shop-web-2", "web"),
                            docker(
                                    "10.100.1.3",
                                    "db",
                                    "0123456789ab",
                                    "Broker1",
                                    "s3.shop.test",
                                    LONG,
                                    "odd_"),
                            docker("10.100.1.4", "api.v2", "starting.w.invalid"),
                            docker("10.100.200.66", "blue-db", "db"),
                            docker("10.100.0.9", "stolen")));
    private final NodeRecord self = record("self", 1, "10.100.0.0/26", "10.100.200.0/28");
    private final NodeRecord peer =
            record("peer.example.com", 2, "10.100.1.0/26", "10.100.200.64/28");
    private final Random random = new Random(Long.getLong("warren.seed", 1));
    private final List<String> reserved = new ArrayList<>();
    private MemberState peerState = MemberState.ALIVE;
    private Ipv6Answers ipv6 = Ipv6Answers.AUTO;
    private Duration maxDelay = Duration.ofMinutes(1);
    private volatile boolean synced = true;
    private Function<DnsQuery, byte[]> upstream = query -> query.respond(5);

    private static Container docker(String address, String title, String... aliases) {
        return docker(
                address,
                ContainerNames.of(
                        title,
                        List.of(aliases),
                        address.startsWith("10.100.200.") ? "blue" : "warren"));
    }

    private static Container docker(String address, ContainerNames names) {
        return new Container(
                "(docker) " + address,
                names,
                Path.of("/netns"),
                null,
                IpAddress.parse(address),
                "eth0");
    }

    private static Container unnamed(String address) {
        return docker(address, ContainerNames.of("(docker) " + address));
    }

    private static Container web(String address, Readiness readiness) {
        return docker(
                address,
                new ContainerNames(
                        "web",
                        List.of(),
                        "warren",
                        Availability.of(readiness),
                        Map.of(),
                        Set.of(),
                        ComposeProject.NONE,
                        DataSet.NONE,
                        ""));
    }

    private static NodeRecord record(String name, int seed, String... blocks) {
        SavedNode node = TestNodes.node(name, seed);
        List<Claim> claims = Stream.of(blocks).map(it -> new Claim(IpPrefix.parse(it), 1)).toList();
        return NodeRecord.sign(
                node.own().content().withClaims(claims), node.identity(), TestNodes.CLUSTER);
    }

    private LocalNames local() {
        return LocalNames.NONE.next(
                TestNodes.DESCRIPTOR.network(),
                here,
                List.of(),
                new NamedAddress("self", IpAddress.parse("10.100.0.1")),
                Protections.NONE,
                OwnMarkers.NONE,
                0);
    }

    @Override
    public NameTable table() {
        Member member = TestMaps.member(peer, peerState);
        LocalNames remote =
                LocalNames.NONE.next(
                        TestNodes.DESCRIPTOR.network(),
                        there,
                        List.of(),
                        new NamedAddress(peer.name(), IpAddress.parse("10.100.1.1")),
                        Protections.NONE,
                        new OwnMarkers(List.of(), List.of(), reserved, Map.of(), Set.of()),
                        0);
        NetworkMap map = TestMaps.of(self, member);
        NameTable table = new NameTable(map);
        table.update(
                map,
                local().published(),
                Map.of(peer.id(), remote.published().stream().sorted().toList()));
        return table;
    }

    @Override
    public Scope scope(List<IpAddress> client) {
        return local().scope(TestNodes.DESCRIPTOR.network(), client);
    }

    @Override
    public boolean isStarting(List<IpAddress> client) {
        return local().starting().containsAll(client);
    }

    @Override
    public boolean isSynchronized() {
        return synced;
    }

    @Override
    public CompletableFuture<?> admission(List<IpAddress> client, IpAddress target) {
        return Objects.requireNonNull(admissions.get(target), () -> target + " has no access rule");
    }

    private CompletableFuture<String> send(String client, String name, String type) {
        return new Resolver(new Zone(TestNodes.DESCRIPTOR, ipv6, random), this, maxDelay)
                .answer(
                        DnsQuery.parse(Dns.query(name, type), false),
                        Stream.of(client.split(" ", -1)).map(IpAddress::parse).toList(),
                        query ->
                                upstream == null
                                        ? new CompletableFuture<>()
                                        : CompletableFuture.completedFuture(upstream.apply(query)))
                .thenApply(response -> Dns.read(response).replace("code 5", "forwarded"));
    }

    private String resolve(String name, String type) {
        return send(APP, name, type).getNow("delayed");
    }

    private static IpAddress ipv6Of(String address) {
        return NodeAddress.container(TestNodes.CLUSTER, IpAddress.parse(address));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
            db, A, 10.100.1.3
            DB.Warren, A, 10.100.1.3
            db.warren.internal, A, 10.100.1.3
            broker1, A, 10.100.1.3
            0123456789ab, A, 10.100.1.3
            odd_, A, 10.100.1.3
            s3.shop.test, A, 10.100.1.3
            s3.shop.test, MX, ''
            s3.shop.test, PTR, forwarded
            shop.test, A, forwarded
            api.v2, A, 10.100.1.4
            api.v2.warren, A, 10.100.1.4
            v2, A, forwarded
            v2.warren.internal, A, ''
            warren.internal, A, ''
            db.all.warren.internal,           AAAA, ''
                    all.warren.internal,              A,   ''
                    v2.nearest.warren.internal,       A,   ''
                    blue-db.all.warren.internal,      A,   NXDOMAIN
                    db.all,                           A,   forwarded
                    db.short.warren.internal, A, 10.100.1.3
                    v2.short.warren.internal, A, NXDOMAIN
                    self, A, 10.100.0.1
            peer.example.com, A, forwarded
            peer.example.com.warren.internal, A, 10.100.1.1
            blue-db, A, forwarded
            db.blue, A, forwarded
            blue-db.warren.internal, A, NXDOMAIN
            stolen.warren.internal, A, NXDOMAIN
            2.1.100.10.in-addr.arpa, PTR, shop-web-2.warren.
            3.1.100.10.in-addr.arpa, PTR, db.warren.
            3.0.100.10.in-addr.arpa, PTR, app.warren.
            3.0.100.10.in-addr.arpa, A, ''
            9.0.100.10.in-addr.arpa, PTR, NXDOMAIN
            66.200.100.10.in-addr.arpa, PTR, NXDOMAIN
            1.2.0.192.in-addr.arpa, PTR, forwarded
            """)
    void answersOnTheDefaultNetwork(String name, String type, String expected) {
        assertEquals(expected, resolve(name, type));
    }

    @Test
    void resolvesANameThatIsTooLongForGossip() {
        assertEquals("10.100.1.3", resolve(LONG, "A"));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
            10.100.200.2, db, 10.100.200.66
            10.100.200.2, app, forwarded
            10.100.0.3 10.100.200.2, db, 10.100.200.66
            10.100.0.3 10.100.200.2, db.warren, 10.100.1.3
            10.100.0.3 10.100.200.2, api.v2, 10.100.1.4
            169.254.1.1, db, 10.100.1.3
            169.254.1.1, blue-db, 10.100.200.66
            172.18.0.2, db, forwarded
            """)
    void aClientSeesOnlyItsOwnNetworks(String client, String name, String expected) {
        assertEquals(expected, send(client, name, "A").join());
    }

    @Test
    void honoursLinksAndNamesOnOtherDockerNetworks() {
        here.set(
                0,
                docker(
                        APP,
                        new ContainerNames(
                                "app",
                                List.of(),
                                "warren",
                                Availability.READY,
                                Map.of("web", "api.v2"),
                                Set.of("db"),
                                ComposeProject.NONE,
                                DataSet.NONE,
                                "")));
        assertEquals("10.100.1.4", resolve("web", "A"));
        assertEquals("forwarded", resolve("db", "A"));
        assertEquals("10.100.1.3", resolve("db.warren", "A"));
    }

    @ParameterizedTest
    @CsvSource({"AUTO, false, true", "ON, true, true", "OFF, false, false"})
    void oneSettingControlsAaaaRecords(Ipv6Answers setting, boolean shortName, boolean fullName) {
        ipv6 = setting;
        String address = ipv6Of("10.100.1.3").toString();
        assertEquals(shortName ? address : "", resolve("db", "AAAA"));
        assertEquals(shortName ? address : "", resolve("db.warren", "AAAA"));
        assertEquals(shortName ? address : "", resolve("db.short.warren.internal", "AAAA"));
        assertEquals(fullName ? address : "", resolve("db.warren.internal", "AAAA"));
    }

    @Test
    void resolvesIpv6AddressesInReverse() {
        StringBuilder reverse = new StringBuilder("ip6.arpa");
        for (byte each : ipv6Of("10.100.1.3").toBytes()) {
            reverse.insert(0, "%x.%x.".formatted(each & 15, (each >> 4) & 15));
        }
        assertEquals("db.warren.", resolve(reverse.toString(), "PTR"));
        assertEquals("db.warren.internal.", send("169.254.1.1", reverse.toString(), "PTR").join());
    }

    @Test
    void localAndRemoteReplicasComeFirstEquallyOften() {
        long local =
                IntStream.range(0, 400)
                        .filter(_ -> resolve("web", "A").equals("10.100.0.2 10.100.1.2"))
                        .count();
        assertEquals(200, (double) local, 60);
    }

    @Test
    void unhealthyReplicasAndDeadNodesAreALastResort() {
        there.set(0, web("10.100.1.2", Readiness.UNHEALTHY));
        assertEquals("10.100.0.2", resolve("web", "A"));
        here.set(1, web("10.100.0.2", Readiness.UNHEALTHY));
        assertEquals(2, resolve("web", "A").split(" ", -1).length);
        peerState = MemberState.DEAD;
        assertEquals("10.100.0.2", resolve("web", "A"));
        assertEquals("10.100.1.3", resolve("db", "A"));
    }

    /// The replicas 2 and 4 are on this node, and 12 and 14 on the peer. Client 3 is not a replica.
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    READY STARTING UNHEALTHY READY,         3, web,         2 14
                    PAUSED STARTING UNHEALTHY STOPPING,     3, web,         4 12
                    PAUSED STOPPING PAUSED STOPPING,        3, web,         2 4 12 14
                    READY STOPPING STARTING UNHEALTHY,      2, web,         2 12
                    STARTING STOPPING READY UNHEALTHY,      2, web,         2 12 14
                    UNHEALTHY PAUSED READY STARTING,        2, web.warren,  2 12 14
                    STOPPING STARTING READY PAUSED,         2, web,         12
                    READY STARTING PAUSED STOPPING,         3, web.all,     2 4 12 14
                    READY STARTING READY READY,             3, web.nearest, 2
                    STARTING STOPPING READY READY,          2, web.nearest, 12 14
                    PAUSED STARTING UNHEALTHY STOPPING,     3, web.warren.nearest, 4
                    """)
    void selectsReplicasByTheirState(String states, int client, String name, String expected) {
        List<Readiness> all = Stream.of(states.split(" ")).map(Readiness::valueOf).toList();
        here.set(1, web("10.100.0.2", all.get(0)));
        here.add(web("10.100.0.4", all.get(1)));
        there.set(0, web("10.100.1.12", all.get(2)));
        there.add(web("10.100.1.14", all.get(3)));
        String found = send("10.100.0." + client, name + ".warren.internal", "A").join();
        assertEquals(
                Set.of(expected.split(" ")),
                Set.of(found.replaceAll("10.100.[01].", "").split(" ")));
    }

    @Test
    void allOmitsADeadNodeUnlessNothingElseIsLeft() {
        here.set(1, web("10.100.0.2", Readiness.STOPPING));
        peerState = MemberState.DEAD;
        assertEquals("10.100.0.2", resolve("web.all.warren.internal", "A"));
        assertEquals("10.100.1.3", resolve("db.all.warren.internal", "A"));
    }

    @Test
    void anExistingNameWinsOverASuffix() {
        there.add(docker("10.100.1.9", "db.all"));
        assertEquals("10.100.1.9", resolve("db.all.warren.internal", "A"));
    }

    /// A response waits for the access rules of these containers.
    @Test
    void aSuffixStandsForTheSameContainers() {
        assertEquals(
                List.of(IpAddress.parse("10.100.1.3")),
                Zone.containers(
                        "db.nearest.warren.internal",
                        table(),
                        Scope.HOST,
                        Selection.BEST_AND_PEERS));
    }

    @ParameterizedTest
    @ValueSource(ints = {DnsHeader.NXDOMAIN, DnsHeader.SERVFAIL, DnsHeader.NOERROR})
    void aNegativeResponseWaitsForAStartingContainer(int code) {
        upstream = query -> query.respond(code);
        there.set(0, unnamed("10.100.1.2"));
        var found = send(APP, "late", "A");
        var missing = send(APP, "missing.warren.internal", "A");
        assertFalse(found.isDone() || missing.isDone());
        assertEquals("10.100.1.3", resolve("db", "A"));
        assertTrue(send(BLUE, "late", "A").isDone(), "other networks do not wait");
        there.set(0, docker("10.100.1.2", "late"));
        assertEquals("10.100.1.2", found.join());
        assertEquals("NXDOMAIN", missing.join());
    }

    @Test
    void aStartingContainerIsNotOfferedByIpv6AndItsOwnQueriesWait() {
        here.set(1, unnamed("10.100.0.2"));
        upstream =
                query ->
                        DnsQuery.of(query.name(), DnsQuery.AAAA, false)
                                .respondWithAddresses(List.of(ipv6Of("10.100.0.2")));
        var about = send(APP, "v4", "AAAA");
        var from = send("10.100.0.2", "db.warren", "A");
        here.set(1, docker("10.100.0.2", "v4"));
        assertEquals("", about.join());
        assertEquals("10.100.1.3", from.join());
    }

    @Test
    void aNewNameDoesNotWaitForASilentUpstream() throws Exception {
        upstream = null;
        there.set(0, unnamed("10.100.1.2"));
        var found = send(APP, "late", "A");
        there.set(0, docker("10.100.1.2", "late"));
        assertEquals("10.100.1.2", found.get(1, TimeUnit.MINUTES));
    }

    @Test
    void onlyAContainerOnTheDefaultNetworkTakesOverItsNodesName() {
        here.add(docker("10.100.200.3", "exporter", "self"));
        assertEquals("10.100.0.1", resolve("self", "A"));
        here.add(docker("10.100.0.4", "self"));
        assertEquals("10.100.0.4", resolve("self", "A"));
    }

    @Test
    void doesNotWaitForAContainerOnADeadNode() {
        there.set(0, unnamed("10.100.1.2"));
        peerState = MemberState.DEAD;
        assertEquals("NXDOMAIN", resolve("missing.warren.internal", "A"));
    }

    @Test
    void publishesShortIdsLast() {
        here.addFirst(docker("10.100.0.4", "first", "0123456789ab"));
        assertEquals("0123456789ab", local().published().getLast().name());
    }

    @Test
    void sendsNoNxdomainUntilSynchronized() {
        synced = false;
        maxDelay = Duration.ZERO;
        assertEquals("SERVFAIL", send(APP, "missing.warren.internal", "A").join());
        assertEquals("10.100.1.3", resolve("db", "A"));
    }

    @Test
    void stopsWaitingForAContainerThatIsNeverNamed() {
        List<Container> stuck = List.of(unnamed(APP));
        LocalNames first =
                LocalNames.NONE.next(
                        TestNodes.DESCRIPTOR.network(),
                        stuck,
                        List.of(),
                        null,
                        Protections.NONE,
                        OwnMarkers.NONE,
                        0);
        assertEquals(2, first.published().size());
        assertEquals(
                List.of(),
                first.next(
                                TestNodes.DESCRIPTOR.network(),
                                stuck,
                                List.of(),
                                null,
                                Protections.NONE,
                                OwnMarkers.NONE,
                                TimeUnit.MINUTES.toNanos(1))
                        .published());
    }

    private static Container composed(
            String address, String title, String alias, ComposeProject project) {
        return docker(
                address,
                new ContainerNames(
                        title,
                        List.of(alias),
                        "warren",
                        Availability.READY,
                        Map.of(),
                        Set.of(),
                        project,
                        DataSet.NONE,
                        ""));
    }

    @ParameterizedTest
    @CsvSource({
        "one-cache-1, one, cache, true",
        "chosen-name, one, cache, true",
        "two-cache-1, two, cache, false",
        "two_cache_1, two, cache, false",
        "one-cache-1, two, cache, false",
        "chosen-name, two, cache, false",
        "two-redis-cache-1, two, redis-cache, true",
        "redis-cache-1, '', '', true"
    })
    void aServiceOfTheClientsProjectHidesOnlyItsNamesakes(
            String title, String project, String service, boolean visible) {
        setClient("one");
        reserved.add(ServiceMarker.reservation(ServiceId.hashed("one", "cache")));
        there.set(0, composed("10.100.1.2", title, "cache", replicaOf(project, service)));
        for (String name :
                List.of(
                        "cache",
                        "cache.warren",
                        "cache.warren.internal",
                        "cache.all.warren.internal")) {
            assertEquals(visible ? "10.100.1.2" : "NXDOMAIN", resolve(name, "A"), name);
            assertEquals("10.100.1.2", send("10.100.0.2", name, "A").join(), "outside the project");
        }
    }

    /// Makes the client the service `app` of a Compose project.
    private void setClient(String project) {
        here.set(0, composed(APP, project + "-app-1", "app", replicaOf(project, "app")));
    }

    private static ComposeProject replicaOf(String project, String service) {
        return new ComposeProject(project, service);
    }

    /// Nodes of all later releases must read these names.
    @Test
    void theMarkerOfAServiceKeepsItsFormat() {
        List<String> names = List.of("chosen-name", "cache");
        String marker = ServiceMarker.encode(replicaOf("one", "cache"), names);
        assertEquals("7692c3ad-5e1ecee0.p.w.invalid", marker);
        assertEquals(
                "7692c3ad-5e1ecee0.r.w.invalid",
                ServiceMarker.reservation(ServiceId.hashed("one", "cache")));
        assertEquals(ServiceId.hashed("one", "cache"), ServiceMarker.read(List.of(marker)));
    }

    @Test
    void aStableAddressStaysWithinTheClientsProject() {
        setClient("one");
        reserved.add(ServiceMarker.reservation(ServiceId.hashed("one", "cache")));
        there.set(0, composed("10.100.1.2", "two-cache-1", "cache", replicaOf("two", "cache")));
        var services = new StableServices(this, () -> {});
        assertEquals(List.of(), services.find(List.of(IpAddress.parse(APP)), "cache").selected());
        assertEquals(
                List.of(IpAddress.parse("10.100.1.2")),
                services.find(List.of(IpAddress.parse("10.100.0.2")), "cache").selected());
    }

    @Test
    void aStableAddressWaitsForTheAccessRuleOfANewReplica() {
        Container open = composed("10.100.1.2", "one-cache-1", "cache", ComposeProject.NONE);
        Container plain = composed("10.100.1.9", "one-cache-2", "cache", ComposeProject.NONE);
        Container guarded =
                new Container(
                        plain.name(),
                        plain.names(),
                        plain.netns(),
                        null,
                        plain.address(),
                        "eth0",
                        AccessRule.parse("app"),
                        false,
                        List.of());
        there.clear();
        there.addAll(List.of(open, guarded));
        var admission = new CompletableFuture<Boolean>();
        admissions.put(guarded.address(), admission);
        var woken = new AtomicBoolean();
        var services = new StableServices(this, () -> woken.set(true));
        List<IpAddress> client = List.of(IpAddress.parse(APP));
        assertEquals(List.of(open.address()), services.find(client, "cache").selected());
        admission.complete(true);
        assertTrue(woken.get());
        assertEquals(
                List.of(open.address(), guarded.address()),
                services.find(client, "cache").selected());
    }

    /// The project `one` has only a running `cache` on another node, as a node on 0.3.0 shows it.
    @ParameterizedTest
    @CsvSource({"one, 10.100.1.2", "three, 10.100.1.2 10.100.1.9"})
    void aServiceOfTheClientsProjectOnAnotherHostComesFirst(String project, String expected) {
        setClient(project);
        there.clear();
        there.add(composed("10.100.1.2", "one-cache-1", "cache", replicaOf("one", "cache")));
        there.add(composed("10.100.1.9", "two-cache-1", "cache", replicaOf("two", "cache")));
        assertEquals(Set.of(expected.split(" ")), Set.of(resolve("cache", "A").split("[ ,]+")));
    }

    @ParameterizedTest
    @CsvSource({"shop-web-2, shop, web", "chosen-name, shop, web", "shop-web-2, '', "})
    void theServiceOfAContainerIsKnownOnOtherNodes(String title, String project, String expected) {
        there.set(0, composed("10.100.1.2", title, "web", replicaOf(project, "web")));
        assertEquals(expected, table().serviceNameOf(IpAddress.parse("10.100.1.2")));
    }
}

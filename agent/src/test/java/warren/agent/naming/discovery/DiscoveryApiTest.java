// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.Eventually;
import warren.agent.machine.container.Readiness;
import warren.cluster.network.NetworkTable;
import warren.control.http.UnixHttp;
import warren.net.IpAddress;

/// The API on a real socket.
@Timeout(180)
class DiscoveryApiTest {
    private static final ServedNetworks NETWORKS =
            new ServedNetworks(List.of("warren", "missing"), NetworkTable.EMPTY);
    private static final ListedContainer WEB =
            container(
                    1,
                    "web",
                    Readiness.READY,
                    Map.of(
                            "traefik.rule",
                            "a=\"b\"\n",
                            "warren.node",
                            "forged",
                            "warren_node",
                            "forged"));
    private static final ListedContainer DB =
            container(2, "db", Readiness.STARTING, Map.of("job", "a b"));

    private final Subscribers subscribers = new Subscribers();
    private final List<UnixHttp> clients = new ArrayList<>();
    private volatile Listing listing = listing(WEB, DB);
    private DiscoveryServer server;
    private Path socket;

    static ListedContainer container(
            int number, String name, Readiness readiness, Map<String, String> labels) {
        EncodedDescription description = Descriptions.of(number, name, labels);
        return new ListedContainer(
                description.id(),
                "host" + number,
                description,
                readiness,
                List.of(
                        new ServedNetworks.Address(
                                "warren", IpAddress.parse("10.100.0." + number))));
    }

    private static Listing listing(ListedContainer... containers) {
        Map<String, ListedContainer> byId = new LinkedHashMap<>();
        Stream.of(containers).forEach(it -> byId.put(it.id(), it));
        return new Listing(NETWORKS, byId, List.of());
    }

    @BeforeEach
    void listen(@TempDir Path run) {
        socket = run.resolve("discovery/docker.sock");
        server =
                new DiscoveryServer(
                        run.resolve("discovery"),
                        new DockerRoutes(() -> listing, subscribers, InstantSource.system()),
                        Duration.ZERO);
        assertNull(server.listen());
    }

    @AfterEach
    void close() throws IOException {
        closeClients();
        server.close();
    }

    private void closeClients() throws IOException {
        for (UnixHttp client : clients) {
            client.close();
        }
    }

    private UnixHttp.Response send(String method, String target) throws IOException {
        clients.add(new UnixHttp(socket, Duration.ofMinutes(2)));
        return clients.getLast().send(method, target, new byte[0]);
    }

    private JsonNode get(String target) throws IOException {
        return JsonMapper.shared().readTree(send("GET", target).body());
    }

    private static String filters(String json) {
        return "?filters=" + URLEncoder.encode(json.replace('\'', '"'), UTF_8);
    }

    private BufferedReader subscribe(String json) throws IOException {
        UnixHttp.Response response = send("GET", "/events" + filters(json));
        assertEquals(200, response.status());
        return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    private static String action(BufferedReader events) throws IOException {
        return JsonMapper.shared().readTree(events.readLine()).path("Action").stringValue();
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, /_ping, 200",
        "GET, /v1.24/_ping, 200",
        "GET, /v1.99/version, 200",
        "GET, /info, 200",
        "GET, /networks/warren, 200",
        "GET, /networks/missing, 404",
        "GET, /containers/none/json, 404",
        "GET, /containers/web/logs, 404",
        "GET, /v1/token, 404",
        "GET, /containers/json?all=1&limit=0, 200",
        "GET, /containers/json?limit=x, 400",
        "GET, /events?until=1, 400",
        "POST, /containers/web/kill, 405",
        "DELETE, /containers/web, 405",
        "PUT, /containers/web/archive, 405"
    })
    void answersOnlyReads(String method, String target, int status) throws IOException {
        UnixHttp.Response response = send(method, target);
        assertEquals(status, response.status());
        assertEquals("1.44", response.headers().get("api-version"));
    }

    @Test
    void describesAContainerAsDockerDoes() throws IOException {
        JsonNode web = get("/containers/" + WEB.id().substring(0, 12) + "/json");
        assertEquals(
                JsonMapper.shared()
                        .valueToTree(Map.of("traefik.rule", "a=\"b\"\n", "warren.node", "host1")),
                web.at("/Config/Labels"));
        assertEquals("healthy", web.at("/State/Health/Status").stringValue());
        assertEquals("A=1", web.at("/Config/Env/0").stringValue());
        assertEquals(
                get("/networks").at("/0/Id"), web.at("/NetworkSettings/Networks/warren/NetworkID"));
        JsonNode db = get("/containers/json").get(1);
        assertEquals("false", db.at("/Labels/traefik.enable").stringValue());
        assertEquals(80, db.at("/Ports/0/PrivatePort").intValue());
        listing = listing(WEB, container(3, "web", Readiness.READY, Map.of()));
        assertEquals(400, send("GET", "/containers/web/json").status());
        assertTrue(get("/containers/web/json").toString().contains("web@host3"));
    }

    @Test
    void replicasKeepTheirNameAndShowTheirNode() throws IOException {
        listing =
                listing(
                        container(1, "app", Readiness.READY, Map.of()),
                        container(2, "app", Readiness.READY, Map.of()));
        JsonNode second = get("/containers/json").get(1);
        assertEquals("[\"/app\"]", second.path("Names").toString());
        assertEquals("Up on host2 (healthy)", second.path("Status").stringValue());
        String node = "/Config/Labels/warren.node";
        assertEquals("host1", get("/containers/app/json").at(node).stringValue());
        assertEquals("host2", get("/containers/app@host2/json").at(node).stringValue());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    {};                                              /web /db
                    {'label':['job=a b']};                           /db
                    {'label':{'job':true,'warren.node=host1':true}}; ""
                    {'health':['healthy','none'],'label':[]};        /web
                    {'status':['exited']};                           ""
                    {'status':['running'],'network':['warren']};     /web /db
                    {'network':['bridge']};                          ""
                    {'name':['^/w.+$','^[c-d]b$']};                  /web /db
                    {'name':['e']};                                  /web
                    """)
    void filtersTheList(String json, String names) throws IOException {
        assertEquals(
                names,
                get("/containers/json" + filters(json))
                        .valueStream()
                        .map(it -> it.at("/Names/0").stringValue())
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[]",
                "{} x",
                "{'label':'a'}",
                "{'label':[1]}",
                "{'label':{'a':false}}",
                "{'volume':['a']}",
                "{'health':['good']}",
                "{'name':['(a*)*b']}",
                "{'name':['[z-a]']}",
                "{'name':['a*a*a*a*a*a*a*a*a*b']}"
            })
    void refusesABadFilter(String json) throws IOException {
        listing = listing(container(1, "a".repeat(60), Readiness.READY, Map.of()));
        assertEquals(400, send("GET", "/containers/json" + filters(json)).status());
    }

    @Test
    void refusesMalformedAndOversizedRequests() throws IOException {
        for (String query : List.of("filters=%zz", "filters=%", "x=" + "x".repeat(9000))) {
            assertEquals(4, send("GET", "/containers/json?" + query).status() / 100, query);
        }
    }

    @Test
    void changesOfTheListBecomeEvents() throws IOException {
        BufferedReader all = subscribe("{'type':{'container':true},'scope':['swarm']}");
        BufferedReader health = subscribe("{'event':['health_status']}");
        assertEquals("start", action(all));
        subscribers.publish(
                listing(
                                container(2, "db", Readiness.READY, Map.of()),
                                container(3, "new", Readiness.READY, Map.of()))
                        .eventsSince(listing));
        assertEquals(
                List.of("die", "health_status: healthy", "start"),
                List.of(action(all), action(all), action(all)));
        assertEquals("health_status: healthy", action(health));
    }

    @Test
    void traefikGetsOneEventForEachChangeOfTheList() throws IOException {
        try (SocketChannel traefik = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            traefik.write(
                    UTF_8.encode(
                            "GET /events HTTP/1.1\r\nHost: x\r\nUser-Agent: Traefik 3\r\n\r\n"));
            Iterator<String> events =
                    new BufferedReader(Channels.newReader(traefik, UTF_8))
                            .lines()
                            .filter(it -> it.startsWith("{"))
                            .iterator();
            assertTrue(events.next().contains("start"));
            subscribers.publish(listing().eventsSince(listing));
            subscribers.publish(listing.eventsSince(listing()));
            assertTrue(events.next().contains("die") && events.next().contains("start"));
        }
    }

    @Test
    void aStoppingServerRefusesListsButFinishesInspections() throws Exception {
        server.close();
        server =
                new DiscoveryServer(
                        socket.getParent().getParent().resolve("discovery"),
                        new DockerRoutes(() -> listing, subscribers, InstantSource.system()),
                        Duration.ofHours(1));
        assertNull(server.listen());
        assertEquals(2, get("/containers/json").size());
        Thread stopping = Thread.startVirtualThread(server::close);
        try {
            Eventually.holds(
                    "lists are refused", () -> send("GET", "/containers/json").status() == 503);
            assertEquals("/db", get("/containers/db/json").path("Name").stringValue());
        } finally {
            stopping.interrupt();
            stopping.join();
        }
    }

    @Test
    void aSlowSubscriberIsDisconnectedAndDelaysNoOther() throws IOException {
        BufferedReader slow = subscribe("");
        BufferedReader fast = subscribe("{'event':['die']}");
        for (int sent = 0; sent < 2 * Subscribers.MAX_BACKLOG; sent += 1000) {
            subscribers.publish(Collections.nCopies(999, new Listing.Event("start", WEB.id())));
            subscribers.publish(List.of(new Listing.Event("die", WEB.id())));
            assertEquals("die", action(fast));
        }
        assertThrows(EOFException.class, () -> slow.skip(Long.MAX_VALUE));
    }

    @Test
    void subscribersAreLimitedAndThoseWhoLeftDoNotCount() throws IOException {
        for (int i = 0; i < Subscribers.MAX_SUBSCRIBERS; i++) {
            assertEquals("start", action(subscribe("")));
        }
        assertEquals(503, send("GET", "/events").status());
        assertEquals(2, get("/containers/json").size());
        closeClients();
        Eventually.holds("a place is free", () -> send("GET", "/events").status() == 200);
    }

    @Test
    void unfinishedRequestsBlockNoClientAndDisplaceNoSubscriber() throws IOException {
        BufferedReader events = subscribe("");
        assertEquals("start", action(events));
        List<SocketChannel> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                stalled.add(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
                stalled.getLast().write(UTF_8.encode("GET /info HTTP/1.1\r\nHost:"));
            }
            assertEquals(2, get("/containers/json").size());
            subscribers.publish(List.of(new Listing.Event("die", WEB.id())));
            assertEquals("die", action(events));
        } finally {
            for (SocketChannel client : stalled) {
                client.close();
            }
        }
    }

    @Test
    void aDeletedSocketReturnsInTheSameDirectory() throws IOException {
        Object inode = Files.getAttribute(socket.getParent(), "unix:ino");
        subscribe("");
        Files.delete(socket);
        assertNull(server.listen());
        assertEquals(2, get("/containers/json").size());
        assertEquals(inode, Files.getAttribute(socket.getParent(), "unix:ino"));
        assertEquals(
                "rwxr-xr-x",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())));
        assertEquals(
                "rw-rw-rw-", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    }

    @Test
    void namesAMountOfTheMissingSocket() throws IOException {
        server.close();
        Files.delete(socket);
        Files.createDirectory(socket);
        assertTrue(server.listen().remedy().contains("instead of the socket"));
    }
}

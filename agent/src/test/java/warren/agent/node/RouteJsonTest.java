// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.Agent;
import warren.agent.machine.firewall.FlowGroup;
import warren.cluster.node.FastCurves;
import warren.control.DetachRequest;
import warren.control.ErrorResponse;
import warren.control.RefusedException;
import warren.control.Route;
import warren.control.Routes;
import warren.linux.conntrack.Flow;
import warren.net.IpAddress;

/// Compares the JSON of every route with a snapshot, because programs depend on that JSON. After a
/// deliberate change, run this test with `-Dwarren.update=true`, and review the snapshot.
///
/// The requests are text, so that the test does not depend on the records behind the routes. The
/// seed is fixed, because keys and addresses derive from it.
@ExtendWith(FastCurves.class)
final class RouteJsonTest {
    private static final Path SNAPSHOT = Path.of("src/test/resources/routes.txt");
    private static final String SECRET = "HIgo9xNzJMWLKASShiTqIybxZ0U3wGLi/eJ1PKf8ykw=";

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> called = new TreeSet<>();

    @Test
    void everyRouteAnswersAsRecorded() throws IOException {
        agents = new Agents(directory, 1);
        Agents.Agent a = agents.new Agent("a");
        Agents.Agent b = agents.new Agent("b");
        Agents.Agent c = agents.new Agent("c");
        formCluster(a, b, c);
        changeSettings(a);
        attachContainers(a, b);
        inspectHealthyCluster(a, b);
        c.powerOff();
        agents.pass(Duration.ofMinutes(2));
        inspectDeadNode(a);
        promote(a);
        grantAccess(a);
        removeEverything(a, b);
        useSecretFiles();
        addWorker(a);
        assertEquals(
                Routes.all().stream()
                        .map(RouteJsonTest::name)
                        .collect(Collectors.toCollection(TreeSet::new)),
                called);
        if (Boolean.getBoolean("warren.update")) {
            Files.write(SNAPSHOT, lines);
        }
        assertIterableEquals(
                Files.readAllLines(SNAPSHOT), lines, "-Dwarren.update=true rewrites the snapshot");
    }

    private void formCluster(Agents.Agent a, Agents.Agent b, Agents.Agent c) {
        get(a, "status", "peers", "doctor");
        // Only before `init`, because on a node these routes use the real host's Docker and files.
        for (String engine :
                List.of("docker/enable", "docker/disable", "cni/enable", "cni/disable")) {
            post(a, engine, "");
        }
        post(a, "init", "{'name':'a'}");
        post(a, "init", "{'name':'a'}");
        post(a, "init/if-needed", "{'name':'a'}");
        agents.pass(Duration.ofSeconds(5));
        String invitation =
                post(a, "invitations/create", "{'uses':2}").path("invitation").stringValue();
        post(b, "join", "{'name':'b','token':'warren1.damaged'}");
        post(b, "join", "{'name':'b','token':'%s'}", invitation);
        String token = call(a, "GET /v1/token", "").path("token").stringValue();
        post(b, "join/if-needed", "{'name':'b','token':'%s'}", token);
        post(c, "join", "{'name':'c','token':'%s'}", token);
        Agents.Agent d = agents.new Agent("d");
        post(d, "join/ephemeral", "{'name':'d','token':'%s','forgetAfterSeconds':3600}", token);
        String dialed =
                post(a, "invitations/dial", "{'dial':'192.0.2.9'}").path("id").stringValue();
        agents.pass(Duration.ofSeconds(20));
        get(a, "invitations", "invitations/dial");
        post(a, "invitations/revoke", "{'id':'%s'}", dialed);
    }

    private void changeSettings(Agents.Agent a) {
        post(a, "trust", "{'subnet':'192.168.0.0/24'}");
        post(a, "trust", "{'subnet':'192.168.0.0/24','remove':true}");
        post(a, "endpoints", "{'endpoints':[]}");
        post(a, "networks/create", "{'name':'back','internal':true}");
        post(a, "devices/add", "{'name':'laptop','ttlSeconds':3600}");
        post(a, "devices/add/if-needed", "{'name':'laptop'}");
        get(a, "trust", "endpoints", "networks", "devices", "config", "version", "websocket");
    }

    private void attachContainers(Agents.Agent a, Agents.Agent b) {
        a.host().containers().add("/run/netns/web", 1);
        b.host().containers().add("/run/netns/db", 2);
        post(a, "attach", "{'name':'web','netns':'/run/netns/web'}");
        post(
                b,
                "attach/protected",
                "{'container':{'name':'db','netns':'/run/netns/db'},'allow':'web:5432'}");
        agents.pass(Duration.ofSeconds(20));
        get(a, "containers", "rules", "shared", "addresses", "fast-path");
        IpAddress db = IpAddress.parse(b.status().containers().getFirst().address());
        IpAddress web = IpAddress.parse(a.status().containers().getFirst().address());
        var request = new Flow(TrafficFixture.TCP, web, 40_000, db, 5432);
        var table = List.of(TrafficFixture.entry(request, request.reversed(), true));
        a.host().namespaces().conntrack.put(web, table);
        b.host().namespaces().conntrack.put(db, table);
        b.host()
                .filter()
                .refusals
                .put(FlowGroup.of(web, db, TrafficFixture.TCP, 22), b.host().nanoTime());
        post(a, "connections", "{}");
        post(a, "access/clients", "{'name':'db'}");
        get(a, "events");
    }

    private void promote(Agents.Agent a) throws IOException {
        a.host().containers().add("/run/netns/store", 3);
        post(a, "attach/data", "{'container':{'name':'store','netns':'/run/netns/store'}}");
        post(a, "promote", "{'name':'store'}");
        post(a, "promote", "{'name':'web'}");
        a.daemon().call(Routes.DETACH, new DetachRequest("store"));
    }

    private void grantAccess(Agents.Agent a) {
        post(a, "access/set", "{'name':'db','allow':'web:5432,backup'}");
        post(
                a,
                "exposed/add",
                "{'name':'nas','target':'192.168.9.20','ports':'445','allow':'web'}");
        post(
                a,
                "devices/add/limited",
                "{'name':'guest','furtherNetworks':['back'],'reach':'web:80'}");
        post(a, "devices/add/limited/if-needed", "{'name':'guest','reach':'web:80'}");
        get(a, "access", "exposed", "devices/all", "rules");
        for (String action : List.of("remove", "remove", "remove/if-needed")) {
            post(a, "access/" + action, "{'name':'db'}");
            post(a, "exposed/" + action, "{'name':'nas'}");
        }
        post(a, "access/remove", "{'name':'nobody'}");
        post(a, "devices/remove", "{'name':'guest'}");
    }

    private void inspectHealthyCluster(Agents.Agent a, Agents.Agent b) {
        get(a, "status", "peers", "doctor", "key", "secret", "secret/file");
        post(a, "ping", "{'node':'b'}");
        post(
                a,
                "matrix",
                "{'rows':['%1$s','%2$s'],'columns':['%1$s','%2$s']}".formatted(id(a), id(b)));
        for (String to : List.of("b", "db", "db:5432", "db:22", "nobody")) {
            post(a, "why", "{'from':'web','to':'" + to + "'}");
        }
        post(a, "why", "{'from':'db','to':'web'}");
        post(a, "why", "{'from':'db','to':'nobody'}");
    }

    private void inspectDeadNode(Agents.Agent a) {
        post(a, "secret/rotate", "");
        agents.pass(Duration.ofSeconds(20));
        get(a, "status", "peers", "doctor", "secret", "secret/lagging");
        post(a, "ping", "{'node':'c'}");
        post(a, "why", "{'to':'c'}");
        post(a, "key/rotate", "");
        agents.pass(Duration.ofSeconds(20));
    }

    private void removeEverything(Agents.Agent a, Agents.Agent b) {
        post(a, "forget", "{'node':'c'}");
        post(a, "forget/many", "{'deadForSeconds':60}");
        post(a, "forget/if-needed", "{'nodes':['c']}");
        get(a, "forgotten");
        post(a, "evict/find", "{'node':'d'}");
        String evicted = post(a, "evict", "{'node':'d'}").path("id").stringValue();
        post(a, "invitations/cancelled", "{'node':'%s'}", evicted);
        post(a, "evict/force", "{'node':'nobody'}");
        post(a, "devices/remove", "{'name':'laptop'}");
        post(a, "devices/remove/if-needed", "{'name':'laptop'}");
        post(a, "networks/remove", "{'name':'back'}");
        post(a, "networks/remove/if-needed", "{'name':'back'}");
        post(b, "leave", "{}");
        post(b, "detach", "{'name':'db'}");
        post(b, "leave", "{}");
        post(b, "leave/if-needed", "{}");
    }

    private void useSecretFiles() {
        Agents.Agent first = agents.new Agent("first");
        post(first, "init/secret/expiring", "{'name':'first','secret':'%s'}", SECRET);
        post(first, "init/secret", "{'name':'first','secret':'%s'}", SECRET);
        agents.pass(Duration.ofSeconds(5));
        get(first, "secret/file");
        String host = first.status().node().endpoints().getFirst().split(":", 2)[0];
        post(
                agents.new Agent("second"),
                "join/secret",
                "{'name':'second','token':'%s','via':'" + host + "'}",
                SECRET);
    }

    private void addWorker(Agents.Agent a) {
        String invitation =
                post(
                                a,
                                "invitations/worker",
                                "{'rights':{'networks':[],'names':['proxy'],'share':false}}")
                        .path("invitation")
                        .stringValue();
        Agents.Agent worker = agents.new Agent("worker");
        post(worker, "join", "{'name':'worker','token':'%s'}", invitation);
        get(worker, "token");
    }

    private static String id(Agents.Agent agent) {
        return agent.status().node().id();
    }

    private void get(Agents.Agent agent, String... paths) {
        for (String path : paths) {
            call(agent, "GET /v1/" + path, "");
        }
    }

    /// @param template JSON with single quotes
    @CanIgnoreReturnValue
    private JsonNode post(Agents.Agent agent, String path, String template, Object... values) {
        return call(agent, "POST /v1/" + path, template.replace('\'', '"').formatted(values));
    }

    @CanIgnoreReturnValue
    private JsonNode call(Agents.Agent agent, String name, String request) {
        Route<?, ?> route =
                Routes.all().stream().filter(it -> name(it).equals(name)).findFirst().orElseThrow();
        called.add(name);
        String response;
        try {
            response = "200 " + new String(respond(agent, route, request), UTF_8);
        } catch (RefusedException e) {
            response = "409 " + ErrorResponse.of(e).jsonText();
        } catch (IOException e) {
            response = "500 " + ErrorResponse.of(e).jsonText();
        }
        lines.add((agent.name() + ": " + name + " " + request).strip());
        lines.add(withoutVariableParts(response));
        lines.add("");
        return JsonMapper.shared().readTree(response.substring(4));
    }

    private static <Q, R> byte[] respond(Agents.Agent agent, Route<Q, R> route, String request)
            throws IOException {
        Q parsed = route.request().reader().read(request.getBytes(UTF_8));
        return route.response().writer().apply(agent.daemon().call(route, parsed));
    }

    /// Removes what depends on the build, on the size of the messages between agents, or on
    /// where the test runs.
    private String withoutVariableParts(String response) {
        return response.replace(directory.toString(), "DIRECTORY")
                .replaceAll("\"([rt]xBytes)\":[1-9][0-9]*", "\"$1\":\"COUNT\"")
                .replaceAll("\"(version|commit)\":(null|\"[^\"]*\")", "\"$1\":\"BUILD\"");
    }

    private static String name(Route<?, ?> route) {
        return route.method() + " " + route.path();
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.StandInImages;

/// What must work the same on one Docker bridge and across Warren hosts. `<db>` in an expected
/// result stands for the address of container `db`.
public final class ParityScenarios {
    public static final String OTHER_RESOLVER = "10.9.0.10";
    public static final String OTHER_ANSWER = "192.0.2.10";

    /// The userland proxy is Docker's default. It serves a published port to containers on the
    /// host.
    public static final String[] DOCKERD_OPTIONS = {"--live-restore", "--userland-proxy=true"};

    private static final String EXTERNAL = Upstreams.EXTERNAL;
    private static final String WARREN = "--network=warren";
    private static final String COUNT_ADDRESSES = " | grep STREAM | cut -d ' ' -f 1 | uniq -c";

    public record Scenario(String name, String expected, Function<Deployment, String> action) {}

    private ParityScenarios() {}

    /// Creates the networks and containers that the scenarios share.
    public static void prepare(Deployment d) {
        d.createNetwork("--subnet=10.100.200.0/24 blue");
        d.createNetwork("--subnet=10.100.201.0/24 green");
        d.createNetwork("--subnet=10.100.202.0/24 --internal vault");
        d.near.machine().sh("docker network create app_default");
        d.start(d.near, "client", WARREN + " --network-alias=pool --link=db:linked");
        d.start(d.near, "blue-client", "--network=blue --hostname=blue-client --publish=8004:80");
        d.start(d.near, "outsider", "--network=app_default");
        d.start(
                d.far,
                "db",
                WARREN + " --hostname=broker1 --network-alias=s3.shop.test --network-alias=nas");
        d.start(d.far, "api.v2", WARREN + " --network-alias=pool --network-alias=My_Api");
        d.start(d.far, "blue-db", "--network=blue --network-alias=db");
        d.start(d.far, "green-db", "--network=green --network-alias=db");
        d.start(d.far, "vault-db", "--network=vault --network-alias=db");
    }

    /// The scenarios of every test run.
    public static Stream<Scenario> core() {
        return Stream.of(names(), scopes(), changes(), commonSetups(), AddressScenarios.all())
                .flatMap(List::stream);
    }

    /// The expensive ones.
    public static Stream<Scenario> extended() {
        return Stream.of(load(), newContainers(), applications(), hostSettings())
                .flatMap(List::stream);
    }

    private static List<Scenario> commonSetups() {
        return List.of(
                script("client", "busybox wget -qO- db/hostname", "broker1"),
                firstLookup(WARREN, "db www.example", "<db> " + EXTERNAL),
                new Scenario(
                        "networks: [default, warren]",
                        "<db> <outsider> " + EXTERNAL,
                        ParityScenarios::twoNetworks));
    }

    private static List<Scenario> names() {
        return List.of(
                query("client", "db", "<db>"),
                query("client", "db.warren", "<db>"),
                query("client", "broker1", "<db>"),
                query("client", "api.v2", "<api.v2>"),
                query("client", "api.v2.warren", "<api.v2>"),
                query("client", "s3.shop.test", "<db>"),
                query("client", "My_Api", "<api.v2>"),
                query("client", "linked", "<db>"),
                query("client", "client", "<client>"),
                query("client", "pool", "<api.v2> <client>"),
                query("client", "nas", "<db>"),
                query("client", "db AAAA", "NODATA"),
                query("client", "db MX", "NODATA"),
                query("client", "missing", "NXDOMAIN"),
                query("client", "www.example", EXTERNAL),
                new Scenario(
                        "short container ID",
                        "<db>",
                        d -> d.dig("client", d.far.inspect("db", "{{.Id}}").substring(0, 12))),
                reverse("client", "db", "warren", "db.warren."),
                reverse("client", "api.v2", "warren", "api.v2.warren."));
    }

    private static List<Scenario> scopes() {
        return List.of(
                query("blue-client", "db", "<blue-db>"),
                query("blue-client", "db.blue", "<blue-db>"),
                query("blue-client", "db.green", "NXDOMAIN"),
                query("blue-client", "broker1", "NXDOMAIN"),
                query("client", "blue-db", "NXDOMAIN"),
                query("outsider", "nas", EXTERNAL),
                query("outsider", "db", "NXDOMAIN"),
                reverse("blue-client", "blue-db", "blue", "blue-db.blue."),
                reverse("blue-client", "green-db", "green", "NXDOMAIN"));
    }

    private static List<Scenario> load() {
        String burst = "getent ahosts $(yes www.example | head -1000) $(yes db | head -500)";
        String parallel =
                "seq -f delay50.%g.example 100 | RES_OPTIONS='attempts:1 timeout:30' xargs -P 100 -n 1 getent ahostsv4";
        return List.of(
                script("client", burst + COUNT_ADDRESSES, "1000 " + EXTERNAL + " 500 <db>"),
                script("client", parallel + COUNT_ADDRESSES, "100 " + EXTERNAL),
                script("outsider", parallel + COUNT_ADDRESSES, "100 " + EXTERNAL),
                query("client", "delay2000.example", EXTERNAL));
    }

    private static List<Scenario> newContainers() {
        return List.of(
                firstLookup("--network=vault", "db", "<vault-db>"),
                firstLookup("--network=bridge", "db nas", EXTERNAL),
                firstLookup(
                        WARREN + " --dns-option=ndots:1 --dns-search=corp.test",
                        "db api.v2",
                        "<db> <api.v2>"),
                firstLookup(
                        WARREN + " --dns=" + OTHER_RESOLVER,
                        "db www.example",
                        "<db> " + OTHER_ANSWER),
                firstLookup(WARREN + " --sysctl=net.ipv6.conf.all.disable_ipv6=1", "db", "<db>"));
    }

    private static String twoNetworks(Deployment d) {
        d.near.runAttached(
                List.of("--name=both", "--network=app_default"),
                "getent",
                "ahosts",
                "db",
                "outsider",
                "www.example");
        return d.near.machine()
                .sh(
                        "docker network connect warren both; docker start --attach both | awk '/STREAM/ { print $1 }'");
    }

    private static List<Scenario> changes() {
        return List.of(
                new Scenario(
                        "lookup right after docker run -d",
                        "NXDOMAIN <fresh> <fresh>",
                        ParityScenarios::freshName),
                new Scenario(
                        "rename and remove", "<old> NXDOMAIN", ParityScenarios::renameAndRemove),
                new Scenario(
                        "connect and disconnect",
                        "<green-db> " + EXTERNAL,
                        ParityScenarios::connectAndDisconnect));
    }

    private static String freshName(Deployment d) {
        String before = d.dig("client", "fresh");
        // nsenter starts much sooner than docker exec.
        String enter = "--net=" + d.near.namespace("client");
        d.far.run("fresh", List.of(WARREN, "--network-alias=fresh.test"), Deployment.HTTPD);
        Command.Result after =
                Command.run(
                        "nsenter", enter, "dig", "@127.0.0.11", "+short", "fresh", "fresh.test");
        d.recordAddresses(d.far, "fresh");
        return before + " " + after.orFail().out();
    }

    /// Unlike a new name, a removal may take a moment to reach other hosts.
    private static String renameAndRemove(Deployment d) {
        d.start(d.far, "old", WARREN);
        d.far.docker("rename", "old", "renamed").orFail();
        d.awaitAnswer("client", "old", "NXDOMAIN");
        String renamed = d.dig("client", "renamed");
        d.far.docker("rm", "--force", "renamed").orFail();
        Await.until("the new name is gone", () -> !d.dig("client", "renamed").contains("<old>"));
        return renamed + " " + d.dig("client", "renamed");
    }

    private static String connectAndDisconnect(Deployment d) {
        d.near.docker("network", "connect", "green", "outsider").orFail();
        String connected;
        try {
            connected = d.dig("outsider", "db");
        } finally {
            d.near.docker("network", "disconnect", "green", "outsider").orFail();
        }
        assertEquals("NXDOMAIN", d.dig("outsider", "db"));
        return connected + " " + d.dig("outsider", "nas");
    }

    private static List<Scenario> applications() {
        return List.of(
                new Scenario(
                        "Redis replica of an IPv4-only primary",
                        "ip=<replica>",
                        ParityScenarios::redisReplica),
                new Scenario(
                        "nginx after docker restart of its upstream",
                        "v4",
                        ParityScenarios::restartBehindProxy));
    }

    private static String redisReplica(Deployment d) {
        Stream.of(d.near, d.far).distinct().forEach(StandInImages::redis);
        String run =
                "docker run -d --network=warren --name=%s redis redis-server --protected-mode no %s";
        d.far.machine().sh(run.formatted("primary", "--bind 0.0.0.0"));
        d.near.machine().sh(run.formatted("replica", "--replicaof primary 6379"));
        d.recordAddresses(d.near, "replica");
        String replicas = "echo INFO replication | nc 127.0.0.1 6379 | grep -o 'ip=[^,]*' || true";
        Await.until("the replica connects", () -> !d.far.sh("primary", replicas).isEmpty());
        return d.far.sh("primary", replicas);
    }

    private static String restartBehindProxy(Deployment d) {
        StandInImages.nginx(d.near);
        d.start(d.far, "v4", WARREN + " --hostname=v4");
        d.near.machine()
                .write(
                        "/run/nginx.conf",
                        "events {} http { server { location / { proxy_pass http://v4; } } }");
        d.near.machine()
                .sh(
                        "docker run -d --network=warren --name=proxy -v /run/nginx.conf:/etc/nginx/nginx.conf nginx");
        awaitListening(d.near, "proxy");
        d.far.docker("restart", "-t", "0", "v4").orFail();
        awaitListening(d.far, "v4");
        return d.near.sh("client", "curl -sS proxy/hostname");
    }

    private static void awaitListening(Docker host, String container) {
        Await.until(
                container + " listens",
                () -> host.sh(container, "busybox netstat -ltn").contains(":80 "));
    }

    private static List<Scenario> hostSettings() {
        return List.of(
                resolvConf("an IPv6 resolver first", "nameserver fd09::9\\nnameserver 10.9.0.9"),
                resolvConf("a Latin-1 comment", "# r\\351seau\\nnameserver 10.9.0.9"),
                resolvConf("a loopback resolver", "nameserver 127.0.0.53"),
                daemon("{}", "--dns=" + OTHER_RESOLVER),
                daemon("{\"dns\": [\"" + OTHER_RESOLVER + "\"]}", "--pidfile=/run/snap-docker.pid"),
                new Scenario(
                        "docker network connect after a live restore",
                        "<green-db>",
                        ParityScenarios::connectAfterLiveRestore));
    }

    /// Docker must recognise the existing interfaces, or it gives the new one a name in use.
    private static String connectAfterLiveRestore(Deployment d) {
        d.start(d.near, "restored", WARREN);
        d.near.stop();
        d.near.start("--live-restore");
        d.near.docker("network", "connect", "green", "restored").orFail();
        return d.dig("restored", "green-db");
    }

    private static Scenario resolvConf(String name, String printfFormat) {
        return new Scenario(
                "resolv.conf with " + name,
                "<db> " + EXTERNAL,
                d -> {
                    d.near.machine()
                            .sh(
                                    "cd /etc; cp resolv.conf saved; printf '"
                                            + printfFormat
                                            + "\\n' >resolv.conf");
                    try {
                        return d.firstLookup(WARREN, "db www.example");
                    } finally {
                        d.near.machine().sh("mv /etc/saved /etc/resolv.conf");
                    }
                });
    }

    /// Leaves the daemon with these settings, so it must come after other kinds of scenario.
    private static Scenario daemon(String json, String option) {
        return new Scenario(
                "dockerd " + option + " with daemon.json " + json,
                "<db> " + OTHER_ANSWER + " <db>",
                d -> {
                    d.near.stop();
                    d.near.machine().write("/etc/docker/daemon.json", json);
                    d.near.start("--live-restore", option);
                    return d.firstLookup(WARREN, "db www.example") + " " + d.dig("client", "db");
                });
    }

    private static Scenario query(String client, String query, String expected) {
        return new Scenario(client + ": dig " + query, expected, d -> d.dig(client, query));
    }

    private static Scenario reverse(String client, String server, String network, String expected) {
        return new Scenario(
                client + ": dig -x <" + server + ">",
                expected,
                d -> d.dig(client, "-x " + d.far.address(server, network)));
    }

    private static Scenario script(String client, String script, String expected) {
        return new Scenario(client + ": " + script, expected, d -> d.sh(client, script));
    }

    private static Scenario firstLookup(String options, String names, String expected) {
        return new Scenario(
                "first lookup with " + options, expected, d -> d.firstLookup(options, names));
    }
}

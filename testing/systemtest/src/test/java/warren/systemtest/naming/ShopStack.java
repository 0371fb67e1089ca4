// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.lab.UpstreamDns;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.Upstreams;

/// `examples/traefik` on the hosts `a` and `b`, started by the commands of its README, with
/// stand-ins for the images. Host `a` also runs Traefik 2, and nginx with the manual's settings.
/// Host `c` is empty.
final class ShopStack implements AutoCloseable {
    static final String README = "examples/traefik/README.md";

    /// The names of Traefik 3 and Traefik 2.
    static final List<String> TRAEFIKS = List.of("proxy", "traefik2");

    final DockerCluster cluster = new DockerCluster(Dist.launcher());
    final WarrenNode c = new WarrenNode(cluster.addHost("c", 3), Dist.launcher());
    final Docker onC = new Docker(c.machine());
    private final UpstreamDns upstream = Upstreams.onGateway(cluster);

    void start() throws IOException {
        onC.start();
        c.join(cluster.a);
        c.warren("docker", "enable").orFail();
        for (Docker host : hosts()) {
            host.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
            StandInImages.busybox(
                    host, "VOLUME /cache"); // shared routes must make replicas nevertheless
        }
        StandInImages.traefik(cluster.onA, 3);
        StandInImages.prometheus(cluster.onA);
        StandInImages.redis(cluster.onB);
        runWithRestart(commands("Prepare the hosts", 0));
        for (Docker host : hosts()) {
            Await.until(
                    "the networks exist",
                    () -> host.docker("network", "inspect", "front", "back").exit() == 0);
        }
        run(cluster.onB, commands("Run it", 0));
        run(cluster.onA, commands("Run it", 1));
        startOtherClients();
    }

    private void startOtherClients() throws IOException {
        StandInImages.traefik(cluster.onA, 2);
        StandInImages.nginx(cluster.onA);
        String settings =
                Manual.nginxBlocks(Manual.section("docs/guides/proxies.md", "nginx")).getFirst();
        cluster.a
                .machine()
                .write("/run/nginx.conf", "events {} http { server { " + settings + " } }");
        run(
                cluster.onA,
                """
                start() { docker run --detach --network front --name "$@"; }
                start traefik2 --volume /run/warren/discovery:/run/docker:ro traefik:2 \\
                    --providers.docker.endpoint=unix:///run/docker/docker.sock
                start nginx --volume /run/nginx.conf:/etc/nginx/nginx.conf:ro nginx
                """);
        cluster.onA.run("client", List.of("--init", "--network", "front"), "sleep", "infinity");
    }

    List<Docker> hosts() {
        return List.of(cluster.onA, cluster.onB, onC);
    }

    static String commands(String section, int block) throws IOException {
        return Manual.shellBlocks(Manual.section(README, section)).get(block);
    }

    /// Runs a script in the example's directory.
    static String run(Docker host, String script) {
        return host.machine()
                .sh(
                        "export no_proxy='*'; cd '"
                                + Manual.ROOT.resolve(README).getParent()
                                + "'\n"
                                + script)
                .strip();
    }

    /// The lab has no systemd, so this method restarts the agent of `a` where the script says so.
    void runWithRestart(String script) {
        String[] parts = script.split("systemctl restart warren\n", 2);
        run(cluster.onA, parts[0]);
        cluster.a.upgrade(Dist.launcher());
        run(cluster.onA, parts[1]);
    }

    /// The short IDs of the replicas of `app` on these hosts, which are also their host names.
    static Set<String> replicas(Docker... hosts) {
        return Stream.of(hosts)
                .flatMap(it -> run(it, "docker ps --quiet --filter name=shop-app").lines())
                .collect(Collectors.toSet());
    }

    /// The last word of each of six responses. Traefik takes turns, so that covers three replicas.
    Set<String> repliesThrough(String proxy, String host) {
        String script =
                "for i in 1 2 3 4 5 6; do curl -fs -m 2 --noproxy '*' -H 'Host: %s' %s || { echo failed; break; }; done"
                        .formatted(host, proxy);
        return Set.copyOf(Manual.find("(?m)(\\S+)$", cluster.onA.sh("client", script)));
    }

    /// Waits until both versions of Traefik send a host's requests to exactly these servers.
    void awaitRoute(String host, Set<String> servers) {
        for (String proxy : TRAEFIKS) {
            Await.until(
                    proxy + " routes " + host + " to " + servers,
                    Await.TIMEOUT,
                    () -> repliesThrough(proxy, host).equals(servers),
                    () ->
                            repliesThrough(proxy, host)
                                    + "\n"
                                    + cluster.a.warren("containers")
                                    + run(
                                            cluster.onA,
                                            "docker compose logs proxy; docker logs traefik2")
                                    + cluster.a.log());
        }
    }

    /// Waits until a client on `a` resolves the name to exactly these addresses.
    void awaitAddresses(String name, String... expected) {
        Supplier<Set<String>> found =
                () ->
                        cluster.onA
                                .sh("client", "dig +short " + name)
                                .lines()
                                .collect(Collectors.toSet());
        Await.until(
                name + " is " + List.of(expected),
                Await.TIMEOUT,
                () -> found.get().equals(Set.of(expected)),
                () -> found.get().toString());
    }

    @Override
    public void close() throws IOException {
        upstream.close();
        cluster.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.Dist;

/// Gives the same containers to one Traefik on Docker's socket, and to one on the discovery socket.
@Tag("root")
@Tag("long")
@Tag("docker")
final class SharedRoutesTest {
    @AutoClose private static DockerCluster cluster;
    private static Docker a;

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        a = cluster.onA;
        StandInImages.busybox(a);
    }

    /// Each container has a route with a login, and one typical mistake.
    @Test
    void noRouteIsMoreOpenThanOnDockersSocket() {
        cluster.a.configure("discovery = warren");
        cluster.a.upgrade(Dist.launcher());
        StandInImages.traefik(a, 3);
        cluster.a.warren("network", "create", "back").orFail();
        String login = "-l traefik.http.routers.$n.middlewares=$n";
        Map<String, String> cases = new LinkedHashMap<>();
        cases.put("login", login);
        cases.put("capital", login.replace("traefik", "Traefik"));
        cases.put(
                "narrow",
                login + " -l warren.share=traefik.http.routers.$n.rule,traefik.http.services");
        cases.put(
                "guarded",
                "-l \"traefik.http.routers.admin.rule=Host(\\`$n\\`) && PathPrefix(\\`/\\`)\" -l traefik.http.routers.admin.middlewares=$n"
                        + " -l warren.share=traefik.http.routers.$n,traefik.http.services,traefik.http.middlewares");
        cases.put("typo", login.replace("middlewares", "middleware"));
        cases.put("optout", "-l warren.share=traefik.http -l traefik.Enable=false");
        cases.put("oneoff", "-l com.docker.compose.oneoff=True");
        cases.put("pinned", "--network back -l traefik.docker.network=back");
        cases.put("open", "");
        cases.forEach(
                (name, labels) ->
                        a.machine()
                                .sh(
                                        """
                n=%s
                docker run --detach --name $n --network warren -l warren.share=traefik \\
                    -l "traefik.http.routers.$n.rule=Host(\\`$n\\`)" -l traefik.http.services.$n.loadbalancer.server.port=80 \\
                    -l traefik.http.middlewares.$n.basicauth.users=user:hash %s \\
                    busybox sh -c 'echo >/tmp/index.html; exec httpd -f -h /tmp'
                """
                                                .formatted(name, labels)));
        cluster.a.awaitProblem("container capital is not shared");
        Map.of(
                        "own",
                        "/run/docker.sock:/api/docker.sock",
                        "shared",
                        "/run/warren/discovery-warren:/api:ro")
                .forEach(
                        (proxy, mount) ->
                                a.machine()
                                        .sh(
                                                """
                docker run --detach --name %s --network warren --volume %s traefik:3 --providers.docker.endpoint=unix:///api/docker.sock \\
                    '--providers.docker.constraints=!Label(`com.docker.compose.oneoff`,`True`)'
                """
                                                        .formatted(proxy, mount)));
        for (String proxy : List.of("own", "shared")) {
            Await.until(
                    proxy + " has its routes",
                    Duration.ofSeconds(60),
                    () ->
                            status(proxy, "open").equals("200")
                                    && status(proxy, "login").equals("401"),
                    () -> a.docker("logs", proxy).toString());
        }
        for (String name : cases.keySet()) {
            assertEquals(
                    status("own", name).equals("200"), status("shared", name).equals("200"), name);
        }
    }

    private static String status(String proxy, String host) {
        return a.machine()
                .sh(
                        "curl -s -m 5 --noproxy '*' -o /dev/null -w '%%{http_code}' -H 'Host: %s' %s || true"
                                .formatted(host, a.address(proxy, "warren")));
    }
}

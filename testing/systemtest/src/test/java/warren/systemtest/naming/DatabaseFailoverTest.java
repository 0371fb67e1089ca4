// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.Fixtures;
import warren.lab.Scenario;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Real PostgreSQL under real Docker. The client runs on `b`, and inserts rows through the name
/// `db`. A third node runs the last release.
@Tag("root")
@Tag("long")
@Tag("docker")
@Scenario
final class DatabaseFailoverTest {
    private static final String SERVER =
            "test -e /tmp/pg/PG_VERSION || { initdb -A trust /tmp/pg && echo 'host all all all trust\nhost replication all all trust' >>/tmp/pg/pg_hba.conf; }; rm -f /tmp/pg/postmaster.pid; exec postgres -D /tmp/pg -k /tmp -h '*'";
    private static final String PSQL = "psql -h db -U nobody -d postgres -qAt";

    @AutoClose private static DockerCluster cluster;
    private static Docker a;
    private static Docker b;
    private static WarrenNode old;
    private static String root;
    private static String options;

    /// The IDs of the rows that the database has acknowledged.
    private static final List<String> acknowledged = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = new DockerCluster(Dist.launcher());
        a = cluster.onA;
        b = cluster.onB;
        List.of(a, b).forEach(StandInImages::busybox);
        old =
                new WarrenNode(
                        cluster.addHost("old", 3),
                        Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        old.join(cluster.b);
        old.container("client", null);
        root = Fixtures.path("debian-root", "bookworm", "postgresql-15");
        options =
                "--network warren --user nobody -e PATH=/usr/lib/postgresql/15/bin:/bin -e PGCONNECT_TIMEOUT=2 -v %1$s/usr:/usr:ro -v %1$s/lib:/lib:ro -v %1$s/lib64:/lib64:ro"
                        .formatted(root);
        b.machine().sh("docker run --detach --init --name psql " + options + " busybox sleep 1d");
    }

    private static void runServer(Docker host, String name, String volume, String first) {
        host.machine()
                .run(
                        "sh",
                        "-c",
                        "docker run --detach --name %s --network-alias db --restart unless-stopped --stop-signal INT -v %s:/tmp %s busybox sh -c \"$0\""
                                .formatted(name, volume, options),
                        first + SERVER)
                .orFail();
    }

    /// Like [#runServer] for the name `db`, but as the service `db` of the project `shop`.
    private static void composeUp(Docker host, String volume) {
        host.machine()
                .write(
                        "/run/compose.yaml",
                        """
                services:
                  db:
                    image: busybox
                    container_name: db
                    command: [sh, -c, "%s"]
                    user: nobody
                    restart: unless-stopped
                    stop_signal: SIGINT
                    environment: [PATH=/usr/lib/postgresql/15/bin:/bin]
                    volumes: [data:/tmp, %2$s/usr:/usr:ro, %2$s/lib:/lib:ro, %2$s/lib64:/lib64:ro]
                    networks: [warren]
                volumes: {data: {name: %3$s}}
                networks: {warren: {external: true}}
                """
                                .formatted(SERVER.replace("\n", "\\n"), root, volume));
        host.machine().sh("docker compose -f /run/compose.yaml -p shop up --detach");
    }

    private static Command.Result sql(String statement) {
        return b.exec("psql", "sh", "-c", PSQL + " -c \"$0\"", statement);
    }

    /// Returns how many of ten inserts have succeeded.
    private static int insert() {
        String script =
                "for i in $(seq 10); do %s -c 'insert into rows default values returning id' || break; done"
                        .formatted(PSQL);
        List<String> ids = b.exec("psql", "sh", "-c", script).out().lines().toList();
        acknowledged.addAll(ids);
        return ids.size();
    }

    private static void awaitInserts() {
        Await.until("the database takes writes", () -> insert() == 10);
    }

    /// @param holder the node whose container `name` must be the only one that the name leads to
    private static void assertAllRowsAreOn(Docker holder, String name) {
        awaitInserts();
        assertEquals(
                Set.copyOf(acknowledged).size(), acknowledged.size(), "an ID was issued twice");
        List<String> stored =
                holder.sh(name, PSQL.replace("-h db", "-h /tmp") + " -c 'select id from rows'")
                        .lines()
                        .toList();
        assertTrue(stored.containsAll(acknowledged), stored + " lacks some of " + acknowledged);
        Supplier<String> onOld =
                () ->
                        old.inContainer("client", "dig", "+short", "@169.254.1.1", "db")
                                .out()
                                .strip();
        Await.until(
                "the last release follows the holder",
                Await.TIMEOUT,
                () -> onOld.get().equals(holder.address(name, "warren")),
                onOld);
    }

    private static void boot(WarrenNode node, Docker docker) {
        node.startAgent();
        docker.start();
    }

    @Test
    @Order(1)
    void aStrayServerGetsNoWritesWhileTheHolderReboots() {
        composeUp(a, "first");
        Await.until("the table exists", () -> sql("create table rows (id serial)").exit() == 0);
        awaitInserts();

        cluster.a.machine().reboot();
        composeUp(b, "stray");
        Await.until(
                "the stray server runs",
                () ->
                        b.exec(
                                                "db",
                                                "sh",
                                                "-c",
                                                PSQL.replace("-h db", "-h /tmp")
                                                        + " -c 'create table rows (id serial)'")
                                        .exit()
                                == 0);
        assertEquals(0, insert());
        cluster.b.awaitProblem("db on b is withheld");

        boot(cluster.a, a);
        assertAllRowsAreOn(a, "db");
        cluster.a.awaitProblem("db on b is withheld");

        cluster.b.stopAgent("TERM");
        String byDocker =
                b.exec("psql", "sh", "-c", "timeout 2 nslookup -type=a DB; nslookup -type=a psql")
                        .out();
        cluster.b.startAgent();
        assertTrue(byDocker.contains(b.address("psql", "warren")), byDocker);
        assertFalse(
                byDocker.lines().anyMatch(it -> it.endsWith(" " + b.address("db", "warren"))),
                byDocker);
        b.docker("rm", "--force", "db").orFail();
    }

    @Test
    @Order(2)
    void aPlannedMoveKeepsEveryRow() throws IOException {
        a.docker("stop", "db").orFail();
        a.machine().sh("docker run --rm -v first:/tmp busybox tar -c -C /tmp pg >/run/pg.tar");
        Files.copy(a.machine().file("/run/pg.tar"), b.machine().file("/run/pg.tar"));
        b.machine().sh("docker run --rm -i -v moved:/tmp busybox tar -x -C /tmp </run/pg.tar");
        composeUp(b, "moved");
        cluster.b.awaitProblem("db on b is withheld");
        cluster.b.warren("promote", "db").orFail();
        awaitInserts();

        a.docker("start", "db").orFail();
        cluster.a.awaitProblem("db on a is withheld");
        assertAllRowsAreOn(b, "db");
        a.docker("rm", "--force", "db").orFail();
    }

    @Test
    @Order(3)
    void aPromotionEndsTheFormerHoldersSessions() {
        startStandby(a, "standby");
        b.machine()
                .sh(
                        "docker exec --detach psql sh -c \"%s -c 'select pg_sleep(600)' 2>/tmp/session\""
                                .formatted(PSQL));
        Await.until(
                "the session is open",
                () -> sql("select query from pg_stat_activity").out().contains("pg_sleep(600)"));

        a.sh("standby", "pg_ctl promote -D /tmp/pg");
        cluster.a.warren("promote", "standby").orFail();
        Await.until("the session has ended", () -> !b.sh("psql", "cat /tmp/session").isEmpty());
        assertAllRowsAreOn(a, "standby");
        b.docker("rm", "--force", "db").orFail();
    }

    @Test
    @Order(4)
    void theOldPrimaryGetsNoWritesAfterAFailoverAndItsBoot() {
        startStandby(b, "next");
        cluster.a.machine().reboot();
        b.sh("next", "pg_ctl promote -D /tmp/pg");
        cluster.b.warren("promote", "next").orFail();
        awaitInserts();

        boot(cluster.a, a);
        Await.until(
                "the old primary runs",
                () -> {
                    assertEquals(10, insert());
                    return a.exec("standby", "pg_isready", "-h", "/tmp").exit() == 0;
                });
        cluster.a.awaitProblem("standby on a is withheld");
        assertAllRowsAreOn(b, "next");
    }

    /// The standby has the alias `db` too, and copies the primary through that name.
    private static void startStandby(Docker host, String name) {
        runServer(
                host,
                name,
                name,
                "test -e /tmp/pg || pg_basebackup -h db -U nobody -D /tmp/pg -R -c fast || exit; ");
        awaitInserts();
        String count = PSQL.replace("-h db", "-h /tmp") + " -c 'select count(*) from rows'";
        Await.until(
                "the standby has caught up",
                () ->
                        host.exec(name, "sh", "-c", count)
                                .out()
                                .equals(sql("select count(*) from rows").orFail().out()));
    }

    /// A node on the last release makes no claims, so any of its containers may keep data.
    @Test
    @Order(5)
    void aContainerOnTheLastReleaseHoldsItsName() {
        old.container("legacy", null);
        Await.until(
                "b knows the name",
                () ->
                        b.exec("psql", "nslookup", "-type=a", "legacy")
                                .out()
                                .contains("Address: 10."));
        b.machine()
                .sh(
                        "docker run --detach --init --name legacy --network warren -v legacy:/tmp busybox sleep 1d");
        cluster.b.awaitProblem("legacy on b is withheld");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.control.AccessRequest;
import warren.control.Attempt;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.NetworkRequest;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.linux.conntrack.Flow;
import warren.net.IpAddress;

/// The traffic behind `warren access suggest`.
final class RecentClientsTest extends TrafficFixture {
    @Test
    void theSuggestedEntriesAdmitExactlyTheClientsThatWereSeen() throws IOException {
        IpAddress db = second.up("shop-db-1", true);
        Set<IpAddress> clients =
                Set.of(
                        admin.up("shop-web-1", false),
                        admin.up("blog-cron-1", false),
                        admin.up("tools-backup-1", false),
                        run(admin, "happy_turing", "exporter"),
                        run(worker, "edge", "proxy"),
                        addDevice(admin, "laptop"));
        admin.up("blog-web-1", false);
        second.up("shop-cron-1", false);
        hosts.pass(3);
        clients.forEach(it -> connect(it, db, TCP, 5432));

        List<String> entries = entries("db");

        assertEquals(
                Stream.of("backup", "cron.blog", "exporter", "laptop", "proxy", "web.shop")
                        .map(it -> it + ":5432/tcp")
                        .toList(),
                entries);
        setRule("db", String.join(",", entries));
        hosts.pass(5);
        assertEquals(clients, second.admitted(db));
    }

    @Test
    void aServiceThatTheServersProjectHasStoppedIsStillToldApart() throws IOException {
        IpAddress db = second.up("shop-db-1", true);
        second.up("shop-cron-1", false);
        hosts.pass(3);
        second.docker.stop("shop-cron-1");
        IpAddress cron = admin.up("blog-cron-1", false);
        hosts.pass(3);
        connect(cron, db, TCP, 5432);

        assertEquals(List.of("cron.blog:5432/tcp"), entries("db"));
    }

    @Test
    void aRuleNeedsNoEntryForItsOwnHostAndHasNoneForOtherHostsOrPings() throws IOException {
        IpAddress db = run(second, "db");
        IpAddress web = run(admin, "web");
        connect(second.agent.nodeAddress(), db, TCP, 5432);
        connect(admin.agent.nodeAddress(), db, TCP, 9187);
        connect(web, db, 1, 0);

        assertEquals(List.of(), entries("db"));
        assertEquals(
                List.of("a db:9187/tcp 1", "web db:other 1"),
                lines(servers("db").getFirst().unnamed()));
    }

    @Test
    void theWholeNetworkGetsARuleForEachServer() throws IOException {
        IpAddress db = run(second, "db");
        IpAddress web = run(admin, "web");
        IpAddress proxy = run(worker, "proxy");
        IpAddress unlisted = run(worker, "unlisted");
        connect(proxy, web, TCP, 80);
        connect(web, db, TCP, 5432);
        connect(web, unlisted, TCP, 25);

        List<ClientReport.Server> all = servers("*");

        assertEquals(
                List.of("db [web:5432/tcp]", "web [proxy:80/tcp]", "* []"),
                all.stream().map(it -> it.name() + " " + entries(it)).toList());
        assertEquals(List.of("web " + unlisted + ":25/tcp 1"), lines(all.getLast().unnamed()));
    }

    @Test
    void aWorkersOwnReportAddsNoEntryExceptForADevice() throws IOException {
        IpAddress db = run(second, "db");
        IpAddress laptop = addDevice(second, "laptop");
        IpAddress proxy = run(worker, "proxy");
        for (IpAddress server : List.of(db, laptop)) {
            var claimed = new Flow(TCP, proxy, 40_000, server, 22);
            track(proxy, entry(claimed, claimed.reversed(), true));
        }

        assertEquals(
                List.of("laptop", "*"),
                servers("*").stream().map(ClientReport.Server::name).toList());
        assertEquals(List.of("proxy:22/tcp"), entries("laptop"));
    }

    @Test
    void aSharedAliasIsNotUsedAndANamesakeIsReported() throws IOException {
        IpAddress db = run(second, "db");
        connect(run(admin, "order_api", "backend"), db, TCP, 5432);
        run(admin, "billing_api", "backend");
        admin.up("blog-proxy-1", false);
        connect(run(worker, "proxy"), db, TCP, 5432);

        assertEquals(List.of("order_api:5432/tcp", "proxy:5432/tcp"), entries("db"));
        assertEquals(List.of("proxy.blog"), servers("db").getFirst().alsoAdmitted());
    }

    @Test
    void theSuggestedRuleAdmitsTheNextRunOfAComposeJob() throws IOException {
        IpAddress db = second.up("shop-db-1", true);
        connect(composeRun(admin, "job", "shop-job-run-380c3362dd02"), db, TCP, 5432);
        connect(composeRun(worker, "proxy", "shop-proxy-run-480c3362dd02"), db, TCP, 5432);
        assertEquals(List.of("job.shop:5432/tcp", "proxy:5432/tcp"), entries("db"));
        admin.docker.remove("shop-job-run-380c3362dd02");
        worker.docker.remove("shop-proxy-run-480c3362dd02");

        setRule("db", "job.shop:5432/tcp,proxy:5432/tcp");
        Set<IpAddress> next =
                Set.of(
                        composeRun(admin, "job", "shop-job-run-d1012d08a80c"),
                        composeRun(second, "job", "shop_job_run_e1012d08a80c"),
                        composeRun(worker, "proxy", "shop-proxy-run-f1012d08a80c"));
        composeRun(worker, "job", "shop-job-run-a1012d08a80c");
        composeRun(admin, "job", "labelled-by-its-image");
        hosts.pass(5);

        assertEquals(next, second.admitted(db));
        assertEquals(Set.of(), admin.resolve("job"));
    }

    private IpAddress composeRun(DockerHost host, String service, String name) throws IOException {
        Map<String, String> labels = new HashMap<>(DockerHost.compose("shop", service));
        labels.put("com.docker.compose.oneoff", "True");
        host.docker.run(name, labels, List.of(), null);
        hosts.pass(3);
        return host.docker.address(name);
    }

    @Test
    void theRuleOfAServerOutsideComposeCoversItsStandby() throws IOException {
        IpAddress primary = admin.runWithData("primary", "pg");
        hosts.pass(3);
        IpAddress standby = second.runWithData("standby", "pg");
        connect(run(admin, "web"), primary, TCP, 5432);
        connect(standby, primary, TCP, 5432);

        assertEquals(
                List.of("pg [pg:5432/tcp, web:5432/tcp]", "* []"),
                servers("*").stream().map(it -> it.name() + " " + entries(it)).toList());
    }

    @Test
    void aSuggestionNeedsAServerOnItsNetwork() throws IOException {
        run(admin, "db");
        admin.agent.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false));

        assertRefused(
                "no container or device named db is on network back",
                () ->
                        admin.agent
                                .daemon()
                                .call(
                                        Routes.RECENT_CLIENTS,
                                        new AccessRequest("db", null, "back")));
        assertRefused(
                "no container or device is on network back",
                () ->
                        admin.agent
                                .daemon()
                                .call(Routes.RECENT_CLIENTS, new AccessRequest("*", null, "back")));
    }

    @Test
    void aStandbyIsUnderItsPrimarysRuleUnlessAnotherProjectHasThatName() throws IOException {
        IpAddress db = admin.up("shop-db-1", true);
        hosts.pass(3);
        second.runWithData("standby", "db");
        connect(run(admin, "web"), db, TCP, 5432);
        ClientReport.Server alone = servers("*").getFirst();
        assertEquals(List.of("db", "db.shop"), List.of(alone.name(), alone.qualifiedName()));
        assertEquals(List.of(), alone.alternatives());

        second.up("blog-db-1", true);
        hosts.pass(3);

        ClientReport.Server qualified = servers("*").getFirst();
        assertEquals("db.shop", qualified.name());
        assertEquals(
                List.of("standby"),
                qualified.alternatives().stream().map(ConnectionSummary.End::name).toList());
    }

    @Test
    void whyTakesAndAdvisesTheNamesOfTheList() throws IOException {
        admin.up("prod-api-1", false);
        admin.up("test-api-1", false);
        run(admin, "standby");
        setRule("standby", "none");

        WhyResult why =
                admin.agent.daemon().call(Routes.WHY, new WhyRequest("api.prod", "standby:5432"));

        assertEquals(List.of("prod-api-1"), why.attempts().stream().map(Attempt::source).toList());
        assertTrue(why.verdict().contains("warren access set standby api.prod:5432"), why::verdict);
    }

    @Test
    void aRestartedServerIsReportedButNotAJobThatHasEnded() throws IOException {
        run(second, "db");
        run(second, "job");
        second.docker.remove("job");
        second.docker.stop("db");
        hosts.pass(2);
        second.docker.start("db");
        hosts.pass(3);

        assertEquals(
                List.of("db"),
                admin.agent
                        .daemon()
                        .call(Routes.RECENT_CLIENTS, new AccessRequest("*", null, null))
                        .restarted());
    }

    @Test
    void aProjectThatHasGoneNoLongerSharesAName() throws IOException {
        IpAddress db = admin.up("shop-db-1", false);
        second.up("test-db-1", false);
        connect(run(admin, "web"), db, TCP, 5432);
        second.docker.remove("test-db-1");
        hosts.pass(5);

        assertEquals("db.shop", servers("*").getFirst().qualifiedName());
    }
}

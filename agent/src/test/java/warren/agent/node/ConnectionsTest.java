// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.remote.WorkerRequests;
import warren.cluster.node.Capability;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.control.AccessRequest;
import warren.control.Attempt;
import warren.control.ClientReport;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ConnectionsRequest;
import warren.control.DeviceRequest;
import warren.control.LimitedDeviceRequest;
import warren.control.MissingNode;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.net.IpAddress;

/// `warren connections`, and the traffic behind `warren access suggest`.
final class ConnectionsTest extends TrafficFixture {
    private ConnectionReport report(String name) throws IOException {
        return admin.agent.daemon().call(Routes.CONNECTIONS, new ConnectionsRequest(name));
    }

    private List<String> lines(String name) throws IOException {
        return lines(report(name).connections());
    }

    private static List<String> lines(List<ConnectionSummary> all) {
        return all.stream()
                .map(
                        it ->
                                "%s %s:%s %s"
                                        .formatted(
                                                it.client().name(),
                                                it.server().name(),
                                                it.portText(),
                                                it.refused() ? "refused" : it.connections()))
                .toList();
    }

    private List<ClientReport.Server> servers(String name) throws IOException {
        return admin.agent
                .daemon()
                .call(Routes.RECENT_CLIENTS, new AccessRequest(name, null, null))
                .servers();
    }

    private List<String> entries(String name) throws IOException {
        return entries(servers(name).getFirst());
    }

    private static List<String> entries(ClientReport.Server server) {
        return server.entries().stream()
                .map(it -> it.client() + ":" + it.port() + "/" + it.protocol())
                .toList();
    }

    @Test
    void replicasAddUpAndEachConnectionCountsOnce() throws IOException {
        IpAddress db = second.up("shop-db-1", true);
        IpAddress near = second.up("shop-web-1", false);
        IpAddress far = admin.up("shop-web-2", false);
        hosts.pass(3);
        connect(near, db, TCP, 5432);
        connect(far, db, TCP, 5432);
        connect(far, db, TCP, 5432);
        connect(db, far, UDP, 8125);

        assertEquals(List.of("db web:8125/udp 1", "web db:5432/tcp 3"), lines((String) null));
        ConnectionSummary toDb = report(null).connections().getLast();
        assertEquals(300, toDb.bytes());
        assertEquals(List.of("a", "b"), toDb.client().nodes());
        assertEquals(List.of(), report(null).missing());
    }

    @Test
    void onlyTrafficWithinTheOverlayThatHasArrivedIsListed() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        var unanswered = new Flow(TCP, web, 40_000, db, 1);
        track(web, entry(unanswered, unanswered.reversed(), false));
        var lost = new Flow(UDP, web, 40_000, db, 1);
        track(web, entry(lost, lost.reversed(), false));
        var oneWay = new Flow(UDP, web, 40_000, db, 514);
        track(db, entry(oneWay, oneWay.reversed(), false));
        connect(web, IpAddress.parse("192.0.2.1"), TCP, 443);
        connect(IpAddress.parse("192.0.2.1"), web, TCP, 80);
        connect(web, web, TCP, 9000);

        assertEquals(List.of("web db:514/udp 1"), lines((String) null));
    }

    @Test
    void ipv6AndAStableAddressCountAsTheContainer() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        ClusterId cluster = admin.agent.saved().cluster().id();
        var overIpv6 =
                new Flow(
                        TCP,
                        NodeAddress.container(cluster, web),
                        40_000,
                        NodeAddress.container(cluster, db),
                        5432);
        track(db, entry(overIpv6, overIpv6.reversed(), true));
        track(
                web,
                entry(
                        new Flow(TCP, web, 40_000, IpAddress.parse("247.0.0.1"), 80),
                        new Flow(TCP, db, 80, web, 40_000),
                        true));

        assertEquals(List.of("web db:80/tcp 1", "web db:5432/tcp 1"), lines((String) null));
    }

    @Test
    void aNameReadsOnlyItsOwnTablesButFindsItsRefusalsElsewhere() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        IpAddress backup = run(second, "backup");
        setRule("db", "backup");
        connect(backup, db, TCP, 5432);
        connect(backup, web, TCP, 80);
        refuse(second, web, db, 5432);

        assertEquals(List.of("backup web:80/tcp 1", "web db:5432/tcp refused"), lines("WEB"));
        assertEquals(List.of(), second.agent.host().namespaces().scanned);
        assertEquals(lines("web"), lines(web.toString()));
        assertRefused("no running container or device is named wbe", () -> report("wbe"));
    }

    @Test
    void aRefusalEndsOnceTheRuleAdmitsTheClient() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        refuse(second, web, db, 5432);
        refuse(second, web, db, 22);
        setRule("db", "web:5432");

        assertEquals(List.of("web db:22/tcp refused"), lines((String) null));
    }

    @Test
    void aDeviceAndANodeAreNamed() throws IOException {
        IpAddress db = run(second, "db");
        IpAddress laptop = addDevice(admin, "laptop");
        hosts.pass(3);
        connect(laptop, db, TCP, 5432);
        connect(admin.agent.nodeAddress(), db, TCP, 9187);
        refuse(second, laptop, IpAddress.parse("192.168.1.2"), 22);

        assertEquals(List.of("laptop b:22/tcp refused", "laptop db:5432/tcp 1"), lines("laptop"));
        assertEquals(
                List.of("a db:9187/tcp 1", "laptop b:22/tcp refused", "laptop db:5432/tcp 1"),
                lines("a"));
        assertEquals(
                ConnectionSummary.Kind.DEVICE,
                report("laptop").connections().getFirst().client().kind());
    }

    @Test
    void silentAndOutdatedNodesAreNamedAndTheClientsFillIn() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        connect(web, db, TCP, 5432);
        second.powerOff();
        worker.agent.rollBack(Capability.WORKERS, admin.agent);
        hosts.agents.pass(Duration.ofMillis(100));

        ConnectionReport report = report(null);

        assertEquals(List.of("web db:5432/tcp 1"), lines(report.connections()));
        assertEquals(
                List.of("b SILENT", "vps OUTDATED"),
                report.missing().stream().map(it -> it.name() + " " + it.reason()).toList());
    }

    @ParameterizedTest
    @CsvSource({"2500, 2500, 0", "20001, 20000, 1"})
    void aLongListArrivesInPagesUpToItsLimit(int ports, int listed, int missing)
            throws IOException {
        IpAddress scanner = run(second, "scanner");
        IpAddress db = run(second, "db");
        IntStream.rangeClosed(1, ports).forEach(it -> connect(scanner, db, UDP, it));

        ConnectionReport report = report("db");

        assertEquals(listed, report.connections().size());
        assertEquals(missing, report.missing().size());
    }

    @Test
    void busyNodesShareTheLimitOfOneListAndEachStaysInIt() throws IOException {
        List<DockerHost> busy =
                List.of(
                        second,
                        hosts.join("c", admin),
                        hosts.join("d", admin),
                        hosts.join("e", admin));
        for (int i = 0; i < busy.size(); i++) {
            IpAddress scanner = run(busy.get(i), "scanner" + i);
            IpAddress db = run(busy.get(i), "db" + i);
            IntStream.rangeClosed(1, 16_000).forEach(it -> connect(scanner, db, UDP, it));
        }

        ConnectionReport report = report(null);
        assertEquals(60_000, report.connections().size(), 4 * 40);
        assertEquals(
                4, report.connections().stream().map(ConnectionSummary::client).distinct().count());
        assertEquals(MissingNode.Reason.INCOMPLETE, report.missing().getFirst().reason());
    }

    @Test
    void aWorkerCannotEraseTheNameOfAnotherNodesFormerContainer() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress backup = run(second, "backup");
        connect(backup, db, TCP, 5432);
        second.docker.remove("backup");
        hosts.pass(20);

        forge(backup, "proxy");
        forge(backup);

        assertEquals(List.of("backup db:5432/tcp 1"), lines("db"));
    }

    @Test
    void aWorkerNeitherAsksNorSpeaksForOtherNodes() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        IpAddress impostor = run(worker, "impostor", "web");
        connect(impostor, db, TCP, 5432);
        refuse(worker, web, db, 22);

        assertEquals(List.of(impostor + " db:5432/tcp 1"), lines((String) null));
        assertEquals(List.of("vps"), report(null).connections().getFirst().client().nodes());
        assertEquals(List.of(), entries("db"));
        assertEquals(
                List.of(impostor + " db:5432/tcp 1"), lines(servers("db").getFirst().unnamed()));
        assertRefused(
                "is a worker",
                () -> worker.agent.daemon().call(Routes.CONNECTIONS, new ConnectionsRequest(null)));
        assertNull(
                new WorkerRequests(
                                admin.agent.components().core.map().get(),
                                worker.agent.saved().own())
                        .confine(new Request.Traffic(1, 0, null)));
    }

    @Test
    void aClientKeepsItsNameAfterItsRemoval() throws IOException {
        IpAddress db = run(admin, "db");
        connect(run(second, "backup"), db, TCP, 5432);
        IpAddress impostor = run(worker, "impostor");
        connect(impostor, db, TCP, 5432);
        second.docker.remove("backup");
        worker.docker.remove("impostor");
        hosts.pass(20);

        assertEquals(List.of(impostor + " db:5432/tcp 1", "backup db:5432/tcp 1"), lines("db"));
        assertEquals(List.of("backup db:5432/tcp 1"), lines("backup"));
        assertEquals(List.of("backup:5432/tcp"), entries("db"));
    }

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

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theServersFiguresCount(boolean isServerOnWorker) throws IOException {
        IpAddress client = run(isServerOnWorker ? second : worker, "proxy");
        IpAddress server = run(isServerOnWorker ? worker : second, "cache");
        connect(client, server, TCP, 80);
        var more = new Flow(TCP, client, 40_001, server, 80);
        track(client, entry(more, more.reversed(), true));

        assertEquals(List.of("proxy cache:80/tcp 1"), lines((String) null));
    }

    @Test
    void aDevicesReachRefusesWhatTheServersRuleAdmits() throws IOException {
        IpAddress db = run(admin, "db");
        var request =
                new LimitedDeviceRequest(
                        new DeviceRequest("guest", null, null, null, false, null),
                        List.of(),
                        "db:80");
        IpAddress guest =
                IpAddress.parse(
                        admin.agent
                                .daemon()
                                .call(Routes.ADD_LIMITED_DEVICE, request)
                                .device()
                                .address());
        setRule("db", "guest");
        refuse(admin, guest, db, 80);
        refuse(admin, guest, db, 22);

        assertEquals(List.of("guest db:22/tcp refused"), lines((String) null));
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
    void theTestsOfWhyAndUnfinishedHandshakesAreNoTraffic() throws IOException {
        IpAddress web = run(admin, "web");
        IpAddress db = run(second, "db");
        var large = new Flow(TCP, web, 29_400, db, 80);
        var unfinished = new Flow(TCP, web, 40_000, db, 81);
        track(db, new TrackedFlow(large, large.reversed(), true, 5000));
        track(db, entry(unfinished, unfinished.reversed(), false));
        for (Flow test :
                List.of(
                        new Flow(TCP, web, 29_400, db, 5432),
                        new Flow(UDP, web, 40_000, db, 33_434),
                        new Flow(1, web, 0x5772, db, 0))) {
            List.of(web, db).forEach(it -> track(it, entry(test, test.reversed(), true)));
        }

        assertEquals(List.of("web db:80/tcp 1"), lines((String) null));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theNextContainerAtAnAddressInheritsNoTraffic(boolean isOnServersNode) throws IOException {
        DockerHost host = isOnServersNode ? second : admin;
        IpAddress db = run(second, "db");
        IpAddress address = run(host, "first");
        var old = new Flow(TCP, address, 40_000, db, 5432);
        var toOld = new Flow(TCP, db, 40_000, address, 80);
        track(db, entry(old, old.reversed(), true));
        track(db, entry(toOld, toOld.reversed(), true));
        refuse(second, address, db, 22);
        hosts.pass(1);
        host.docker.remove("first");
        hosts.pass(20);
        host.docker.runAt("next", address);
        hosts.pass(5);
        connect(address, db, TCP, 9187);
        assertEquals(List.of("next db:9187/tcp 1"), lines((String) null));
        assertEquals(List.of("next db:9187/tcp 1"), lines("db"));
        assertEquals(List.of("first:5432/tcp", "next:9187/tcp"), entries("db"));

        var oneWay = new Flow(UDP, address, 40_000, db, 514);
        List.of(address, db).forEach(it -> track(it, entry(oneWay, oneWay.reversed(), false)));
        assertEquals(List.of("first:5432/tcp", "next:514/udp", "next:9187/tcp"), entries("db"));

        host.docker.remove("next");
        hosts.pass(20);
        assertEquals(List.of(), entries("db"), "the traffic may be that of either container");
        assertEquals(
                List.of("first", "next"),
                servers("db").getFirst().possible().stream()
                        .map(ClientReport.Entry::client)
                        .distinct()
                        .toList());
    }

    @Test
    void aNodesNameStandsForItsContainersToo() throws IOException {
        IpAddress db = run(second, "db");
        connect(run(admin, "web"), db, TCP, 5432);
        connect(run(second, "backup"), db, TCP, 5432);

        assertEquals(List.of("web db:5432/tcp 1"), lines("a"));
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
    void aNewNameInheritsNoTrafficEvenIfTheAddressWasNeverFree() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress address = run(second, "first");
        var old = new Flow(TCP, address, 40_000, db, 5432);
        track(db, entry(old, old.reversed(), true));

        second.docker.rename("first", "next");
        hosts.pass(5);

        assertEquals(List.of("first:5432/tcp"), entries("db"));
    }

    @Test
    void anEvictedNodesClientKeepsItsNameButGetsNoEntry() throws IOException {
        connect(run(worker, "proxy"), run(admin, "db"), TCP, 5432);
        admin.agent.daemon().call(Routes.EVICT, new NodeRequest("vps"));
        hosts.pass(5);

        assertEquals(List.of("proxy db:5432/tcp 1"), lines("proxy"));
        assertEquals(List.of(), entries("db"));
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
    void aConnectionThatOnlyTheServerHasIsNotCertainlyItsClients() throws IOException {
        IpAddress db = run(admin, "db");
        connect(run(second, "web"), db, TCP, 5432);
        var stale = new Flow(TCP, run(second, "innocent"), 40_000, db, 5432);
        track(db, entry(stale, stale.reversed(), true));

        assertEquals(List.of("web:5432/tcp"), entries("db"));
        assertEquals(
                List.of(new ClientReport.Entry("innocent", 5432, "tcp")),
                servers("db").getFirst().possible());

        second.powerOff();
        assertEquals(List.of("innocent:5432/tcp", "web:5432/tcp"), entries("db"));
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

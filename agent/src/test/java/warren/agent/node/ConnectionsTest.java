// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static warren.agent.node.TextAssertions.assertContains;
import static warren.agent.node.Workers.assertRefused;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.remote.WorkerRequests;
import warren.agent.machine.host.MemoryNamespaces;
import warren.cluster.node.Capability;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ConnectionsRequest;
import warren.control.DeviceRequest;
import warren.control.LimitedDeviceRequest;
import warren.control.MissingNode;
import warren.control.Routes;
import warren.control.WorkerRights;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.net.IpAddress;

/// `warren connections`.
final class ConnectionsTest extends TrafficFixture {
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

    @Test
    void aNodesNameStandsForItsContainersToo() throws IOException {
        IpAddress db = run(second, "db");
        connect(run(admin, "web"), db, TCP, 5432);
        connect(run(second, "backup"), db, TCP, 5432);

        assertEquals(List.of("web db:5432/tcp 1"), lines("a"));
    }

    @Test
    void aRunningContainerWhoseTableFailsMakesTheListIncomplete() throws IOException {
        run(admin, "db");
        admin.agent.host().namespaces().afterScan =
                () -> {
                    throw new IOException("no tracking");
                };

        assertEquals(MissingNode.Reason.INCOMPLETE, report(null).missing().getFirst().reason());
    }

    @Test
    void aStartingContainerNeedsNoTableYet() throws IOException {
        admin.docker.run("db", Map.of(), List.of(), null);
        hosts.agents.pass(Duration.ofMillis(100));
        MemoryNamespaces namespaces = admin.agent.host().namespaces();
        namespaces.afterScan =
                () -> {
                    throw new IOException("no tracking");
                };

        assertEquals(List.of(), report(null).missing());
        assertEquals(List.of(admin.docker.address("db")), namespaces.scanned);
    }

    @Test
    void theListWaitsForTheNameOfAClientThatHasJustStarted() throws IOException {
        IpAddress db = run(admin, "db");
        second.docker.run("job", Map.of(), List.of(), null);
        hosts.agents.pass(Duration.ofMillis(500));
        connect(second.docker.address("job"), db, TCP, 5432);
        second.agent
                .host()
                .runLater(Duration.ofMillis(300), () -> second.docker.pass(Duration.ofSeconds(1)));

        assertEquals(List.of("job:5432/tcp"), entries("db"));
    }

    @Test
    void theNameOfAWorkersDeviceWithoutItsSuffixGetsAHint() throws IOException {
        addDevice(add("gate", new WorkerRights(List.of(), List.of(), false, "gate")), "laptop");
        hosts.pass(3);

        String hint = "use the device's full name, laptop.gate";
        assertRefused(hint, () -> report("laptop"));
        assertContains(hint, admin.why(null, "laptop"));
    }
}

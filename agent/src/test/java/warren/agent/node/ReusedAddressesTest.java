// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.host.MemoryNamespaces;
import warren.control.AccessRequest;
import warren.control.ClientReport;
import warren.control.MissingNode;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.linux.conntrack.Flow;
import warren.net.IpAddress;

/// The traffic of containers that have gone, and whose addresses other containers may have now.
final class ReusedAddressesTest extends TrafficFixture {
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
        replaceFirstWithNext(host, address);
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
    void trafficIsOmittedIfItsAddressChangesHandsDuringTheSurvey() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress address = run(second, "first");
        connect(address, db, UDP, 53);
        MemoryNamespaces namespaces = admin.agent.host().namespaces();
        namespaces.afterScan =
                () -> {
                    namespaces.afterScan = () -> {};
                    second.docker.remove("first");
                    second.docker.runAt("next", address);
                    second.docker.pass(Duration.ofSeconds(1));
                    hosts.agents.pass(Duration.ofSeconds(1));
                };

        assertEquals(List.of(), entries("db"));
    }

    @Test
    void aConnectionThatBeginsDuringTheSurveyIsNotThatOfAFormerContainer() throws IOException {
        IpAddress db = run(second, "db");
        IpAddress address = run(admin, "first");
        replaceFirstWithNext(admin, address);
        var flow = new Flow(TCP, address, 40_000, db, 5432);
        track(db, entry(flow, flow.reversed(), true));
        second.agent.host().namespaces().afterScan =
                () -> track(address, entry(flow, flow.reversed(), true));

        assertEquals(List.of("next:5432/tcp"), entries("db"));
    }

    @Test
    void aReusedAddressOnASilentNodeMakesTheClientsUnknown() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress address = run(second, "first");
        replaceFirstWithNext(second, address);
        connect(address, db, TCP, 5432);
        second.powerOff();

        ClientReport report =
                admin.agent
                        .daemon()
                        .call(Routes.RECENT_CLIENTS, new AccessRequest("db", null, null));

        assertEquals(List.of("b"), report.missing().stream().map(MissingNode::name).toList());
        assertEquals(List.of(), entries(report.servers().getFirst()));
    }

    /// Removes the container `first`, and later runs `next` at its address.
    private void replaceFirstWithNext(DockerHost host, IpAddress address) throws IOException {
        host.docker.remove("first");
        hosts.pass(20);
        host.docker.runAt("next", address);
        hosts.pass(5);
    }
}

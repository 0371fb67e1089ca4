// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import warren.agent.machine.firewall.FlowGroup;
import warren.control.AccessRequest;
import warren.control.ClientReport;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ConnectionsRequest;
import warren.control.DeviceRequest;
import warren.control.Routes;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.net.IpAddress;

/// An admin, a second admin and a worker in memory, whose containers' conntrack tables the tests
/// fill.
abstract class TrafficFixture extends AdminAndWorker {
    static final int TCP = 6;
    static final int UDP = 17;

    DockerHost second;

    @BeforeEach
    void addAdmin() throws IOException {
        second = hosts.join("b", admin);
    }

    static TrackedFlow entry(Flow request, Flow reply, boolean replied) {
        return new TrackedFlow(request, reply, replied, 100);
    }

    /// Adds an entry to the table of one container.
    void track(IpAddress container, TrackedFlow entry) {
        for (DockerHost host : hosts.all) {
            host.agent
                    .host()
                    .namespaces()
                    .conntrack
                    .computeIfAbsent(container, _ -> new ArrayList<>())
                    .add(entry);
        }
    }

    /// Adds a connection to the tables of both ends.
    void connect(IpAddress client, IpAddress server, int protocol, int port) {
        var request = new Flow(protocol, client, 40_000, server, port);
        List.of(client, server).forEach(it -> track(it, entry(request, request.reversed(), true)));
    }

    static void refuse(DockerHost host, IpAddress client, IpAddress server, int port) {
        host.agent
                .host()
                .filter()
                .refusals
                .put(FlowGroup.of(client, server, TCP, port), host.agent.host().nanoTime());
    }

    void setRule(String name, String allow) throws IOException {
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest(name, allow, "warren"));
        hosts.pass(2);
    }

    static IpAddress addDevice(DockerHost gateway, String name) throws IOException {
        return IpAddress.parse(
                gateway.agent
                        .daemon()
                        .call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest(name, null, null, null, false, null))
                        .device()
                        .address());
    }

    ConnectionReport report(String name) throws IOException {
        return admin.agent.daemon().call(Routes.CONNECTIONS, new ConnectionsRequest(name));
    }

    List<String> lines(String name) throws IOException {
        return lines(report(name).connections());
    }

    static List<String> lines(List<ConnectionSummary> all) {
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

    List<ClientReport.Server> servers(String name) throws IOException {
        return admin.agent
                .daemon()
                .call(Routes.RECENT_CLIENTS, new AccessRequest(name, null, null))
                .servers();
    }

    List<String> entries(String name) throws IOException {
        return entries(servers(name).getFirst());
    }

    static List<String> entries(ClientReport.Server server) {
        return server.entries().stream()
                .map(it -> it.client() + ":" + it.port() + "/" + it.protocol())
                .toList();
    }
}

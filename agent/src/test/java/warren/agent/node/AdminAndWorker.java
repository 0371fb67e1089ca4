// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.agent.node.Workers.rights;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamedAddress;
import warren.control.WorkerRights;
import warren.net.IpAddress;

/// Two Docker hosts in memory. The worker may use the names `proxy` and `cache`.
@ExtendWith(FastCurves.class)
abstract class AdminAndWorker {
    @AutoClose DockerHosts hosts;
    DockerHost admin;
    DockerHost worker;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        hosts = new DockerHosts(directory, 1);
        admin = hosts.all.getFirst();
        worker = add("vps", rights("proxy", "cache"));
    }

    DockerHost add(String name, WorkerRights rights) throws IOException {
        Agent agent = Workers.add(hosts.agents, name, admin.agent, rights);
        hosts.pass(10);
        hosts.all.add(new DockerHost(agent));
        hosts.pass(1);
        return hosts.all.getLast();
    }

    IpAddress run(DockerHost host, String name, String... aliases) throws IOException {
        host.docker.run(name, Map.of(), List.of(aliases), null);
        hosts.pass(3);
        return host.docker.address(name);
    }

    /// Publishes names as a modified agent would, and stops the real agent from correcting them.
    void forge(IpAddress address, String... names) throws IOException {
        forge(worker, address, names);
    }

    void forge(DockerHost forger, IpAddress address, String... names) throws IOException {
        forger.agent
                .components()
                .gossip
                .names()
                .publish(
                        List.of(names).stream()
                                .map(
                                        it ->
                                                new NamedAddress(
                                                        it,
                                                        NameClaim.isMarker(it)
                                                                ? IpAddress.v4(0)
                                                                : address))
                                .toList());
        hosts.agents.pass(Duration.ofMillis(500));
        assertEquals(
                names.length,
                admin.agent
                        .components()
                        .gossip
                        .names()
                        .all()
                        .get(forger.agent.saved().own().id())
                        .size());
    }

    static String claim(ServiceId scope, long priority) {
        return new NameClaim(NameClaim.key("cache"), 0, scope, NameClaim.Kind.ALL, priority, false)
                .encode();
    }

    /// Lets time pass without the worker's Docker, which would replace forged names.
    void passOnAdmins(int seconds) throws IOException {
        passWithout(worker, seconds);
    }

    void passWithout(DockerHost forger, int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            for (DockerHost host : hosts.all) {
                if (host != forger && host.isOn()) {
                    host.docker.pass(Duration.ofSeconds(1));
                }
            }
            hosts.agents.pass(Duration.ofSeconds(1));
        }
    }
}

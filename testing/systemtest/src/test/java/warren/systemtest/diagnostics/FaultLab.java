// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.control.JoinRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.CniPlugins;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Three nodes on one LAN, with the containers `ca` on `a` and `cb` on `b`.
final class FaultLab implements AutoCloseable {
    static final String CA = "10.100.0.2";
    static final String CB = "10.100.0.3";

    final Lan lan = new Lan();
    final WarrenNode a = Dist.node(lan, "a", 1);
    final WarrenNode b = Dist.node(lan, "b", 2);
    final WarrenNode c = Dist.node(lan, "c", 3);
    private @Nullable Docker docker;
    private @Nullable Running listener;

    void start() {
        for (WarrenNode node : nodes()) {
            node.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
        }
        CniPlugins.own(a.machine());
        a.init();
        b.join(a);
        c.join(a);
        a.container("ca", CA);
        b.container("cb", CB);
    }

    List<WarrenNode> nodes() {
        return List.of(a, b, c);
    }

    /// The machine on which a finding of `a` says to act.
    Machine machineOf(Finding finding) {
        String name = Objects.requireNonNullElse(finding.node(), "a");
        return nodes().stream()
                .map(WarrenNode::machine)
                .filter(machine -> machine.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// The Docker of `a`.
    Docker docker() {
        if (docker == null) {
            docker = new Docker(a.machine());
        }
        return docker;
    }

    /// Binds a port on `a` until [#freePort].
    void takePort(String protocol, int port) {
        String script =
                """
    my ($protocol, $port) = @ARGV;
    my $socket = IO::Socket::INET->new(Proto => $protocol, LocalPort => $port,
        $protocol eq 'tcp' ? (Listen => 1, ReuseAddr => 1) : ()) or die $!;
    warn "bound";
    sleep;
    """;
        Running started =
                a.machine()
                        .start(
                                a.machine().file("/run/port" + port),
                                "perl",
                                "-MIO::Socket::INET",
                                "-e",
                                script,
                                protocol,
                                Integer.toString(port));
        listener = started;
        started.await("the port is bound", Await.TIMEOUT, () -> started.output().contains("bound"));
    }

    void freePort() {
        Objects.requireNonNull(listener).signal("TERM");
    }

    /// Joins a node that has left, and attaches its container again.
    void rejoin(WarrenNode node, String name) {
        String token = (node == b ? a : b).ask(AgentCalls::token).token();
        node.ask(agent -> agent.join(new JoinRequest(token, name, List.of(), false, null, null)));
        if (node != c) {
            String container = "c" + name;
            node.machine().sh("ip netns delete " + container);
            node.container(container, node == a ? CA : CB);
        }
    }

    /// Wipes `c` without a leave, and joins it again with the same name and address.
    void reinstallC() {
        c.machine().reboot();
        c.machine().sh("rm -rf /var/lib/warren/*");
        c.startAgent();
        rejoin(c, "c");
    }

    @Override
    public void close() {
        lan.close();
    }
}

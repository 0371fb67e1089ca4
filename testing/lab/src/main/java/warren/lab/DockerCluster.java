// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// Two Warren nodes with Docker enabled. Their default gateway is also their configured resolver;
/// start an [UpstreamDns] there to answer.
///
///     a 10.9.0.1 ─┬─ gateway 10.9.0.9
///     b 10.9.0.2 ─┘
public final class DockerCluster implements AutoCloseable {
    public static final String GATEWAY = "10.9.0.9";

    public final Lan lan = new Lan();
    public final WarrenNode a;
    public final WarrenNode b;
    public final Docker onA;
    public final Docker onB;
    public final Machine gateway;

    /// @param dockerdOptions for both daemons
    public DockerCluster(String launcher, String... dockerdOptions) {
        gateway = lan.machine("gateway", 9);
        a = new WarrenNode(addHost("a", 1), launcher);
        b = new WarrenNode(addHost("b", 2), launcher);
        onA = new Docker(a.machine());
        onB = new Docker(b.machine());
        onA.start(dockerdOptions);
        onB.start(dockerdOptions);
        a.init();
        b.join(a);
        a.warren("docker", "enable").orFail();
        b.warren("docker", "enable").orFail();
    }

    /// Adds a machine that uses the same gateway and resolver.
    public Machine addHost(String name, int host) {
        Machine machine = lan.machine(name, host);
        machine.sh("ip route add default via " + GATEWAY);
        machine.sh("rm -f /etc/resolv.conf; echo nameserver " + GATEWAY + " >/etc/resolv.conf");
        return machine;
    }

    @Override
    public void close() {
        lan.close();
    }
}

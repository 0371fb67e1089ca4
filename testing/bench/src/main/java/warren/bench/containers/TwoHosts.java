// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.bench.tunnel.Cable;
import warren.bench.tunnel.Iperf;
import warren.lab.Await;
import warren.lab.LabException;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.ProcessCost;
import warren.lab.Resources;
import warren.lab.Wiring;

/// Two connected machines with one container each. Usually they share a LAN:
///
///     ca 10.100.0.2 ── a 10.9.0.1 ──── 10.9.0.2 b ── cb 10.100.0.3
///
/// @param name what connects them
/// @param between the machine that forwards their packets, if there is one
/// @param parts what to close at the end, in this order
record TwoHosts(
        String name, Machine a, Machine b, @Nullable Machine between, List<AutoCloseable> parts)
        implements AutoCloseable {
    static final String CA = "10.100.0.2";
    static final String CB = "10.100.0.3";

    /// Warren's launcher, set by `testing/bench/containers`.
    static final String LAUNCHER = Objects.requireNonNull(System.getProperty("warren.launcher"));

    TwoHosts named(String other) {
        return new TwoHosts(other, a, b, between, parts);
    }

    static TwoHosts bare(String name) {
        return bare(name, Wiring.VETH);
    }

    static TwoHosts bare(String name, Wiring wiring) {
        Lan lan = new Lan();
        return new TwoHosts(
                name, lan.machine("a", 1, wiring), lan.machine("b", 2, wiring), null, List.of(lan));
    }

    static TwoHosts single(String name) {
        Lan lan = new Lan();
        Machine only = lan.machine("a", 1);
        return new TwoHosts(name, only, only, null, List.of(lan));
    }

    /// Tries a closed TCP port, because an access rule may refuse pings.
    void awaitPath() {
        Await.until(
                name + ": ca reaches cb",
                () ->
                        a.run(
                                        "ip",
                                        "netns",
                                        "exec",
                                        "ca",
                                        "env",
                                        "LC_ALL=C",
                                        "timeout",
                                        "2",
                                        "bash",
                                        "-c",
                                        "</dev/tcp/" + CB + "/5200")
                                .err()
                                .contains("refused"));
    }

    /// Gives both hosts a stateful firewall for their own packets.
    TwoHosts withFirewall() {
        String firewall =
                """
                table inet host {
                    chain input {
                        type filter hook input priority 0;
                        ct state established,related accept
                        ct state invalid drop
                    }
                    chain output {
                        type filter hook output priority 0;
                        ct state established,related accept
                    }
                }
                """;
        List.of(a, b).forEach(machine -> machine.run("nft", firewall).orFail());
        return this;
    }

    void useCubic() {
        Cable.controlCongestion(a, "ip -n ca", "cubic");
        Cable.controlCongestion(b, "ip -n cb", "cubic");
    }

    /// The cost of one TCP stream.
    ///
    /// @param cpu CPU seconds per gigabyte, including `iperf3` and the kernel
    /// @param ends the part used by the tunnel processes at both ends
    /// @param middle the part used by the forwarding processes
    record Stream(double cpu, double ends, double middle) {}

    /// Starts an `iperf3` server for one stream.
    void startServer() {
        // On a slow link, a server outlives its client. A second server would then exit silently.
        Await.until("the previous iperf3 server exits", () -> !serverListens());
        b.sh("ip netns exec cb iperf3 -s -1 -D");
        Await.until("iperf3 listens", this::serverListens);
    }

    private boolean serverListens() {
        return b.succeeds("sh", "-c", "ip netns exec cb ss -ltnH | grep -q :5201");
    }

    /// @param wrapper a command that runs the client, or nothing
    Iperf runClient(String wrapper, int seconds) {
        return Iperf.parse(
                a.sh("%s ip netns exec ca iperf3 -J -c %s -t %d".formatted(wrapper, CB, seconds)));
    }

    Stream stream(int seconds) {
        startServer();
        double all = ProcessCost.busySeconds();
        double ends = warren(a) + warren(b);
        double middle = warren(between);
        Iperf result = runClient("", seconds);
        double gigabytes = result.gigabytes();
        return new Stream(
                (ProcessCost.busySeconds() - all) / gigabytes,
                (warren(a) + warren(b) - ends) / gigabytes,
                (warren(between) - middle) / gigabytes);
    }

    /// Total CPU seconds of Warren's processes on a machine.
    private static double warren(@Nullable Machine machine) {
        return machine == null
                ? 0
                : ProcessCost.cpuSeconds(machine.sh("cat /proc/[0-9]*/stat 2>/dev/null"), "java");
    }

    double gigabits(Duration time) {
        return Throughput.measure(a.file("/run/netns/ca"), b.file("/run/netns/cb"), CB, time);
    }

    RequestResponse requests(Duration time) {
        return RequestResponse.measure(a.file("/run/netns/ca"), b.file("/run/netns/cb"), CB, time);
    }

    @Override
    public void close() {
        try {
            Resources.closeAll(parts);
        } catch (LabException e) {
            throw new LabException(name + ": " + e.getMessage(), e);
        }
    }
}

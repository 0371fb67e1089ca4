// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.doctor.DoctorReport;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.net.IpAddress;

/// `warren doctor` on a host where no node runs.
record Preflight(Host host, AgentConfig config, HostResources resources) {

    /// @param known what `status` reports
    DoctorResult run(List<Diagnosis> known) throws IOException {
        DoctorReport report = new DoctorReport("this host");
        report.add(new CheckResult("agent", "running, and not in a cluster", known));
        try (PacketFilter filter = host.openFilter(config.runDirectory());
                Kernel kernel = host.openKernel()) {
            report.testNftables(filter);
            report.add(wireguard());
            Snapshot snapshot = kernel.snapshot();
            Loop.Task tunnel = () -> resources.refuseTakenTunnelPort(snapshot);
            port(report, ProblemCode.TUNNEL_PORT_IN_USE, "UDP " + config.tunnelPort(), tunnel);
            Loop.Task join = () -> host.refuseTakenJoinPort(config.joinPort());
            // A running join has tested the port, and may listen on it.
            if (!ProblemCode.JOIN_RUNNING.isIn(known)) {
                port(report, ProblemCode.JOIN_PORT_IN_USE, "TCP " + config.joinPort(), join);
            }
            report.add(endpoint(new HostNetwork(snapshot).ownAddresses()));
        }
        report.add(
                CheckResult.inconclusive(
                        "firewall",
                        "not tested until the node runs; with ufw, run `ufw allow Warren`"));
        return report.finish("this host is ready for `warren init` or `warren join`");
    }

    private CheckResult wireguard() {
        String kind = host.tunnel().kind();
        // The agent's unit has a private /dev; only the tunnel's unit gets the device.
        boolean sandboxed = System.getenv("WARREN_SYSTEMD") != null;
        if (kind.equals("kernel") || sandboxed || Files.isWritable(Path.of("/dev/net/tun"))) {
            return CheckResult.passed("WireGuard", kind);
        }
        return CheckResult.of("WireGuard", kind, noTun());
    }

    private static CheckResult endpoint(List<IpAddress> addresses) {
        String summary = "this host has the addresses " + addresses;
        return CheckResult.of("endpoint", summary, addresses.isEmpty() ? noEndpoint() : null);
    }

    private static void port(DoctorReport report, ProblemCode code, String about, Loop.Task test) {
        try {
            test.run();
            report.add(CheckResult.passed(about, "no other program uses the port"));
        } catch (IOException e) {
            report.add(CheckResult.failed(about, portTaken(code, about, e)));
        }
    }

    static Diagnosis noTun() {
        return ProblemCode.TUN_UNAVAILABLE
                .of("the userspace tunnel needs /dev/net/tun")
                .because("the device is missing or not writable")
                .fix("if the agent runs in a container, pass the device into that container")
                .fix("load the module on this host")
                .withCommand("modprobe tun");
    }

    static Diagnosis noEndpoint() {
        return ProblemCode.NO_ENDPOINT
                .of("this host has no address that other nodes can reach")
                .fix("add an address to its network link")
                .fix("pass --endpoint to `warren init` or `warren join`");
    }

    static Diagnosis portTaken(ProblemCode code, String port, IOException failure) {
        return code.of(port + " is not available on this host")
                .because(Diagnosis.of(failure).cause())
                .fix("if another program uses the port, stop that program")
                .fix("choose another port in " + AgentConfig.FILE + " and restart the agent");
    }
}

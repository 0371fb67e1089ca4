// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import warren.agent.base.config.AgentConfig;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The text for a port of a host that is closed to the overlay network. Pure.
public final class HostPortProblems {
    private static final String RESTART = "systemctl restart warren";

    private HostPortProblems() {}

    public static Diagnosis closedToContainers(String node, Ports ports) {
        return closed(ports)
                .because(
                        "containers reach only published ports and the ports in the setting `serve`")
                .fix(add(ports, "serve", node), RESTART);
    }

    /// @param listed whether `serve-nodes` has the port, so that only the address was wrong
    public static Diagnosis closedToNodes(
            String node, IpAddress nodeAddress, Ports ports, boolean listed) {

        Diagnosis closed =
                closed(ports)
                        .because(
                                "other nodes reach only published ports, the ports in `serve`, and at the node address those in `serve-nodes`");
        return (listed
                        ? closed.fix("connect to the node address " + nodeAddress)
                        : closed.fix(
                                "to open the port only to nodes, at "
                                        + nodeAddress
                                        + ", "
                                        + add(ports, "serve-nodes", node),
                                RESTART))
                .fix(
                        "to open the port to all containers too, " + add(ports, "serve", node),
                        RESTART);
    }

    private static Diagnosis closed(Ports ports) {
        return ProblemCode.ACCESS_DENIED.of(
                Connection.portText(ports) + " of the host is closed to the overlay network");
    }

    private static String add(Ports ports, String setting, String node) {
        return "add %d to `%s` in %s on %s, and then restart the agent"
                .formatted(ports.first(), setting, AgentConfig.FILE, node);
    }

    public static Diagnosis closedToWorkers(String node, String worker, Ports ports) {
        return closed(ports)
                .because(
                        worker
                                + " is a worker, which reaches only ping and Warren's own ports on other hosts")
                .fix(
                        "offer the port by name on "
                                + node
                                + " with `warren expose add`, and list the client in `--allow`");
    }

    public static Diagnosis machineClosedToWorkers(String machine, String worker) {
        return ProblemCode.ACCESS_DENIED
                .of("the exposed machine " + machine + " refuses the worker " + worker)
                .because(
                        "a worker reaches an exposed machine only if the machine's rule names the client, and `*` does not count")
                .fix(
                        "on an admin, list the client's name with `warren access set "
                                + machine
                                + "`");
    }
}

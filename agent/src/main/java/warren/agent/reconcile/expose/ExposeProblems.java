// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.io.IOException;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// The text of the problems of exposed machines. Pure.
public final class ExposeProblems {
    private ExposeProblems() {}

    static Diagnosis notAttached(ExposedMachine machine, IOException failure) {
        return ProblemCode.EXPOSE_FAILED
                .of("the exposed machine " + machine.name() + " is not connected")
                .because(String.valueOf(failure.getMessage()))
                .fix(
                        "on this node, expose the machine again",
                        replacement(machine, machine.portsText()));
    }

    static Diagnosis notRemoved(IOException failure) {
        return ProblemCode.EXPOSE_FAILED
                .of("cannot clean up after a machine that is no longer exposed")
                .because(String.valueOf(failure.getMessage()))
                .because("the machine may return when the agent restarts")
                .fix(ProblemCode.CHECK_LOG);
    }

    /// @param port a single port
    public static Diagnosis notForwarded(ExposedMachine machine, Ports port) {
        String added = port.rangeText();
        return ProblemCode.NOTHING_LISTENS
                .of("%s does not forward port %s".formatted(machine.name(), added))
                .because("it is an exposed machine with the ports " + machine.portsText())
                .fix(
                        "on its node, expose the machine again with that port too",
                        replacement(machine, machine.portsText() + "," + added));
    }

    /// The commands that give a machine other ports, and keep its network and its rule.
    private static String replacement(ExposedMachine machine, String ports) {
        AccessRule rule = machine.rule();
        return "warren expose remove %1$s && warren expose add %1$s %2$s --ports %3$s --network %4$s%5$s"
                .formatted(
                        machine.name(),
                        machine.target(),
                        ports,
                        ShellText.quote(machine.network()),
                        rule == null ? "" : " --allow " + ShellText.quote(rule.compactText()));
    }

    /// @param refused whether the machine has refused the connection, and not ignored it
    static Diagnosis unanswered(ExposedMachine machine, int port, boolean refused) {
        String target = machine.target() + ":" + port;
        Diagnosis problem =
                ProblemCode.EXPOSED_UNREACHABLE.of(
                        "%s leads to %s, which %s"
                                .formatted(
                                        machine.name(),
                                        target,
                                        refused ? "refuses connections" : "does not answer"));
        if (refused) {
            return problem.fix(
                    "check that the server runs there, and listens on that address and port");
        }
        return ExposedMachine.isLoopback(machine.target())
                ? problem.fix(
                        "allow the port from %s in this host's firewall"
                                .formatted(machine.address()))
                : problem.fix(
                                "check that the machine runs, and that this node reaches it",
                                "ping " + machine.target())
                        .fix("allow the port from this node in the machine's firewall");
    }

    public static Diagnosis asSource(String name) {
        return ProblemCode.EXPOSED_UNREACHABLE
                .of(name + " is an exposed machine, so it cannot open connections into the overlay")
                .fix(
                        "if the machine can run WireGuard, add it as a device too",
                        "warren device add NAME");
    }
}

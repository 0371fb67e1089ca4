// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import warren.control.CheckLine;
import warren.control.DoctorResult;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.RefusedException;
import warren.control.WhyRequest;
import warren.lab.AgentCalls;
import warren.lab.WarrenNode;

/// Runs `status`, `doctor` and `why` on all nodes while a fault lasts, and collects the statements
/// that the fault does not justify.
record FaultAudit(FaultLab lab, Fault fault) {
    /// These name no cause, so they are never false.
    static final Set<String> UNDECIDED =
            Set.of("peer-unreachable", "container-unreachable", "tunnel-starting");

    /// Only a node's own state or an eviction can justify discarding that state.
    private static final Set<String> MAY_LEAVE =
            Set.of("state-damaged", "state-missing", "evicted", "evicted-node-running");

    List<String> falseStatements() {
        List<CompletableFuture<List<String>>> all = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (WarrenNode node : lab.nodes()) {
                for (String command : List.of("status", "doctor", "why")) {
                    all.add(CompletableFuture.supplyAsync(() -> audit(node, command), threads));
                }
            }
        }
        return all.stream().flatMap(each -> each.join().stream()).toList();
    }

    private List<String> audit(WarrenNode node, String command) {
        String name = node.machine().name();
        try {
            Explanation answer = ask(node, command);
            return Stream.concat(
                            answer.findings().stream().filter(this::isFalse).map(Finding::jsonText),
                            answer.steps().stream()
                                    .filter(step -> isFalse(step, answer))
                                    .map(CheckLine::jsonText))
                    .map(text -> command + " on " + name + ": " + text)
                    .toList();
        } catch (RefusedException _) {
            return List.of(); // the fault has stopped this node, or removed the target
        } catch (IOException e) {
            throw new UncheckedIOException(command + " on " + name, e);
        }
    }

    private Explanation ask(WarrenNode node, String command) throws IOException {
        AgentCalls agent = node.control();
        return switch (command) {
            case "status" -> new DoctorResult(true, "", List.of(), agent.status().diagnoses());
            case "doctor" -> agent.doctor();
            default -> agent.why(new WhyRequest(null, node == lab.a ? FaultLab.CB : FaultLab.CA));
        };
    }

    private boolean isFalse(Finding finding) {
        return !(fault.explains(finding.code()) || UNDECIDED.contains(finding.code()))
                || (finding.line().contains("leave --force")
                        && !MAY_LEAVE.contains(finding.code()));
    }

    private boolean isFalse(CheckLine step, Explanation answer) {
        boolean deniesDrops =
                step.about().equals("firewall")
                        && step.state() == CheckLine.State.GOOD
                        && step.text().matches(".*\\bno\\b.*");
        boolean claimsNat = step.text().contains("NAT") && !step.text().startsWith("no ");
        return claimsNat
                || (deniesDrops && step.node().equals(fault.firewall()))
                || (step.isBad() && answer.findings().isEmpty());
    }
}

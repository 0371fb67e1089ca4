// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.Step;

/// Prints a diagnosis: first the verdict, then one line per check.
final class ExplanationText {
    private ExplanationText() {}

    static void print(Explanation found, boolean json, PrintStream out) {
        if (json) {
            out.println(found.jsonText());
            return;
        }
        out.println(found.verdict());
        for (Finding finding : found.findings()) {
            boolean shown =
                    found.verdict().contains(finding.cause())
                            || found.steps().stream()
                                    .anyMatch(step -> step.text().contains(finding.cause()));
            if (!shown) {
                out.println("problem: " + finding.line());
            }
        }
        printCodes(found.findings(), out);
        if (!found.steps().isEmpty()) {
            out.println();
            Table table = new Table("", "NODE", "CHECKED", "FOUND");
            for (Step step : found.steps()) {
                table.add(mark(step.state()), step.node(), step.about(), step.text());
            }
            table.print(out);
        }
    }

    static void printCodes(List<Finding> findings, PrintStream out) {
        if (!findings.isEmpty()) {
            out.println(
                    "problem codes: "
                            + findings.stream()
                                    .map(Finding::code)
                                    .distinct()
                                    .collect(Collectors.joining(", ")));
        }
    }

    private static String mark(Step.State state) {
        return switch (state) {
            case GOOD -> "ok";
            case BAD -> "BAD";
            case UNKNOWN -> "?";
        };
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.List;
import java.util.stream.Stream;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.ReportText;
import warren.control.text.Printable;

/// Prints the problems and the table of checks of a report.
final class ExplanationText {
    private ExplanationText() {}

    /// Consecutive problems that have the same remedies share them, after the last problem.
    static void printProblems(List<Diagnosis> problems, ReportText report) {
        List<Diagnosis> all = problems.stream().distinct().toList();
        for (int i = 0; i < all.size(); i++) {
            Diagnosis each = all.get(i);
            boolean shares =
                    i + 1 < all.size() && each.remedies().equals(all.get(i + 1).remedies());
            report.print(shares ? each.withRemedies(List.of()) : each);
        }
    }

    /// Prints an empty line and a table of the steps, if there are any. A step whose problem is in
    /// `alreadyShown` only refers to that problem.
    static void printSteps(List<CheckLine> steps, List<Diagnosis> alreadyShown, ReportText report) {
        if (steps.isEmpty()) {
            return;
        }
        Table table = new Table("", "NODE", "CHECKED", "FOUND");
        for (CheckLine step : steps) {
            String text =
                    alreadyShown.stream()
                            .filter(it -> reports(step, it))
                            .findFirst()
                            .map(it -> "see [" + it.code() + "] above")
                            .orElse(step.text());
            table.add(mark(step.state()), step.node(), step.about(), text);
        }
        report.out().println();
        table.print(report);
    }

    private static boolean reports(CheckLine step, Diagnosis problem) {
        return Stream.of(problem.line(), problem.on(null).line())
                .map(Printable::of)
                .anyMatch(step.text()::equals);
    }

    private static String mark(CheckLine.State state) {
        return switch (state) {
            case GOOD -> "ok";
            case BAD -> "BAD";
            case UNKNOWN -> "?";
        };
    }
}

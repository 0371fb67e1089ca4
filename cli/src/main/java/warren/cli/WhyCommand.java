// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.control.Attempt;
import warren.control.Diagnosis;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;

/// `warren why`: explains why a source does or does not reach a target.
final class WhyCommand {
    private static final int HEADLINES_SHOWN = 4;

    private static final Option VERBOSE =
            Option.flag("--verbose", "also list the checks at both ends");

    static final Subcommand COMMAND =
            new Subcommand(
                    "why",
                    "try to connect from A (default: this node) to B[:PORT], and explain a failure",
                    List.of("[A]", "B"),
                    List.of(VERBOSE, Option.JSON),
                    WhyCommand::run);

    private WhyCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        @Nullable String second = arguments.optionalOperand(1);
        String first = arguments.operand(0);
        WhyResult why =
                console.agent()
                        .call(
                                Routes.WHY,
                                second == null
                                        ? new WhyRequest(null, first)
                                        : new WhyRequest(first, second));
        if (arguments.has(Option.JSON)) {
            console.out().println(why.jsonText());
        } else {
            print(why, arguments.has(VERBOSE), console.report());
        }
        return Exit.DONE;
    }

    /// @param verbose whether to list every check, and the problem of every replica
    static void print(WhyResult why, boolean verbose, ReportText report) {
        PrintStream out = report.out();
        report.paragraph("", why.headline());
        report.details(why.evidence(), List.of());
        if (why.attempts().size() > 1) {
            out.println();
            table(why.attempts()).print(out);
        }
        Consumer<List<Diagnosis>> printer =
                verbose || why.attempts().size() < 2
                        ? it -> ExplanationText.printProblems(it, report)
                        : it -> printByCode(it, report);
        if (!why.causeList().isEmpty()) {
            out.println();
            printer.accept(why.causeList());
        }
        List<Diagnosis> others = new ArrayList<>(why.others());
        if (verbose) {
            others.addAll(why.unrelated());
        }
        if (!others.isEmpty()) {
            out.println();
            out.println("Also found:");
            printer.accept(others);
        }
        if (verbose) {
            ExplanationText.printSteps(why.steps(), why.diagnoses(), report);
        } else if (!why.unrelated().isEmpty()) {
            String codes =
                    why.unrelated().stream()
                            .map(Diagnosis::code)
                            .distinct()
                            .collect(Collectors.joining(", "));
            out.println();
            report.paragraph(
                    "", "--verbose also shows problems that are not on this path: " + codes);
        }
    }

    /// Replicas tend to have the same problem. Prints the first problem with each code in full, and
    /// only the headlines of the next few.
    private static void printByCode(List<Diagnosis> problems, ReportText report) {
        var byCode =
                problems.stream()
                        .distinct()
                        .collect(
                                Collectors.groupingBy(
                                        Diagnosis::code, LinkedHashMap::new, Collectors.toList()));
        for (List<Diagnosis> group : byCode.values()) {
            report.print(group.getFirst());
            group.stream()
                    .skip(1)
                    .limit(HEADLINES_SHOWN)
                    .forEach(it -> report.paragraph("  also: ", it.headline()));
            if (group.size() > 1) {
                report.paragraph("  ", "--verbose shows the details of each");
            }
        }
    }

    private static Table table(List<Attempt> attempts) {
        // The first column is needed only if the source has replicas too.
        int first = attempts.stream().map(WhyCommand::source).distinct().count() > 1 ? 0 : 1;
        Table table = new Table(from(first, "FROM", "TO", "NODE", "NETWORK", "ADDRESS", "RESULT"));
        for (Attempt it : attempts) {
            table.add(
                    from(
                            first,
                            source(it),
                            it.target(),
                            it.node(),
                            Objects.requireNonNullElse(it.network(), "-"),
                            it.address(),
                            result(it) + (it.predicted() ? " (predicted)" : "")));
        }
        return table;
    }

    private static String[] from(int first, String... cells) {
        return Arrays.copyOfRange(cells, first, cells.length);
    }

    private static String source(Attempt attempt) {
        return attempt.source() + " on " + attempt.sourceNode();
    }

    private static String result(Attempt attempt) {
        Long micros = attempt.micros();
        return switch (attempt.outcome()) {
            case CONNECTED -> micros == null ? "ok" : "ok, " + Attempt.timeText(micros);
            case STALLS -> "transfers hang";
            case NOTHING_LISTENS -> "nothing listens";
            case LOCALHOST_ONLY -> "listens only on localhost";
            case REFUSED_BY_RULE -> "refused by a rule";
            case ISOLATED -> "no shared network";
            case NO_PATH -> "no path";
            case UNKNOWN -> "unknown";
        };
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.CheckLine;
import warren.control.DoctorResult;
import warren.control.ReportText;
import warren.control.Routes;

/// `warren doctor`: checks this machine against `docs/guides/install.md`.
final class DoctorCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "doctor",
                    "check that this host and its network meet the requirements",
                    List.of(),
                    List.of(Option.JSON),
                    DoctorCommand::run);

    private DoctorCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        DoctorResult found = console.agent().call(Routes.DOCTOR);

        if (arguments.has(Option.JSON)) {
            console.out().println(found.jsonText());
        } else {
            print(found, console.report());
        }
        PendingRestart.report(console);
        if (!found.good()) {
            console.printError("some checks failed");
        }
        return found.good() ? Exit.DONE : Exit.FAILED;
    }

    /// The agent's verdict repeats the first failed check, so a count takes its place.
    static void print(DoctorResult found, ReportText report) {

        long failed = found.steps().stream().filter(CheckLine::isBad).count();
        String count = failed + (failed == 1 ? " check failed" : " checks failed");
        report.paragraph("", failed == 0 ? found.verdict() : count);
        ExplanationText.printProblems(found.diagnoses(), report);
        ExplanationText.printSteps(found.steps(), found.diagnoses(), report);
    }
}

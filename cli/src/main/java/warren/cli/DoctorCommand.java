// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.Explanation;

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
        Explanation found = console.client().doctor();
        ExplanationText.print(found, arguments.has(Option.JSON), console.out());
        if (!found.good()) {
            console.printError("some checks failed");
        }
        return found.good() ? Exit.DONE : Exit.FAILED;
    }
}

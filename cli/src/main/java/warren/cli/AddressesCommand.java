// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.AddressReport;
import warren.control.Routes;

/// `warren addresses`: which node owns which part of the overlay network.
final class AddressesCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "addresses",
                    "show address blocks, their owners and any conflicts",
                    List.of(),
                    List.of(Option.JSON),
                    AddressesCommand::run);

    private AddressesCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        AddressReport report = console.agent().call(Routes.ADDRESSES);
        if (arguments.has(Option.JSON)) {
            console.out().println(report.jsonText());
        } else {
            AddressesText.print(report, console.out());
        }
        return Exit.DONE;
    }
}

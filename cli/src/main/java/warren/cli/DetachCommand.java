// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.DetachRequest;
import warren.control.Routes;

/// `warren detach`: removes a container's interface and frees its address. Harmless if repeated.
final class DetachCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "detach",
                    "detach a network namespace and release its address",
                    List.of("NAME"),
                    List.of(),
                    DetachCommand::run);

    private DetachCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        String name = arguments.operand(0);
        if (!console.agent().call(Routes.DETACH, new DetachRequest(name)).attached()) {
            console.printError(
                    "nothing to detach: " + name + " was not attached with `warren attach`");
        }
        return Exit.DONE;
    }
}

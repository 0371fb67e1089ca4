// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.nio.file.Path;
import java.util.List;
import warren.tunnel.RelayProcess;
import warren.tunnel.relay.RelayOptions;

/// `warren relay`: forwards encrypted packets between members that cannot reach each other. No
/// other command loads its classes.
final class RelayCommand {
    private static final int MAX_PORT = 65_535;

    private static final Option PORT =
            Option.valued("--port", "PORT", "UDP port to listen on (default: 51822)");
    private static final Option DIRECTORY =
            Option.valued(
                    "--directory",
                    "DIR",
                    "directory of the `members` file (default: /run/warren/relay)");

    static final Subcommand COMMAND =
            new Subcommand(
                    "relay",
                    "run a relay for nodes with no direct path (the agent starts it)",
                    List.of(),
                    List.of(PORT, DIRECTORY),
                    RelayCommand::run);

    private RelayCommand() {}

    private static int run(Arguments arguments, Console console) throws UsageException {
        String directory = arguments.value(DIRECTORY);
        RelayOptions options =
                new RelayOptions(
                        arguments.number(PORT, RelayOptions.PORT, 1, MAX_PORT),
                        directory == null ? RelayOptions.DIRECTORY : Path.of(directory));
        return RelayProcess.run(options, console.out(), console.err());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import warren.cli.demo.DemoOptions;
import warren.cli.demo.DemoRun;

/// `warren demo`: a real cluster on one machine, with nothing simulated.
final class DemoCommand {
    private static final Option NODES =
            Option.valued("--nodes", "N", "number of nodes, 2 to 20 (default: 2)");
    private static final Option DOCKER =
            Option.flag("--docker", "run the containers with Docker, one daemon per node");
    private static final Option KEEP =
            Option.flag("--keep", "keep the cluster running until Enter or Ctrl-C");

    static final Subcommand COMMAND =
            new Subcommand(
                    "demo",
                    "run a temporary demo cluster on this machine",
                    List.of(),
                    List.of(NODES, DOCKER, KEEP, Option.JSON),
                    DemoCommand::run);

    private DemoCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        int nodes = arguments.number(NODES, 2, DemoOptions.MIN_NODES, DemoOptions.MAX_NODES);
        if (!"root".equals(System.getProperty("user.name"))) {
            console.printError(
                    "the demo needs root to create network namespaces: sudo ./warren demo");
            return Exit.FAILED;
        }
        DemoOptions options =
                new DemoOptions(
                        nodes,
                        arguments.has(DOCKER),
                        arguments.has(KEEP),
                        arguments.has(Option.JSON),
                        launcher());
        DemoRun demo = new DemoRun(options, console.in(), console.out(), console.err());
        return switch (demo.run()) {
            case PASSED -> Exit.DONE;
            case CHECKS_FAILED -> Exit.FAILED;
            case INTERRUPTED -> Exit.INTERRUPTED;
        };
    }

    /// The path of the launcher, which the launcher itself puts into the environment.
    private static Path launcher() throws IOException {
        String launcher = System.getenv("WARREN_LAUNCHER");
        if (launcher == null) {
            throw new IOException("the demo needs the launcher to start agents; run `warren demo`");
        }
        return Path.of(launcher);
    }
}

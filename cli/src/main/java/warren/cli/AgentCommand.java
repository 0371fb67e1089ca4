// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.agent.Agent;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;

/// `warren agent` runs this node's daemon in the foreground, and `warren teardown` cleans up after
/// it. No other command loads the agent's classes.
final class AgentCommand {
    private static final int MAX_PORT = 65_535;

    private static final Option INTERFACE =
            Option.valued("--interface", "IFACE", "tunnel interface name (default: wg0)");
    private static final Option PORT =
            Option.valued("--port", "PORT", "WireGuard UDP port (default: 51820)");
    private static final Option VERBOSE = Option.flag("--verbose", "enable debug logging");

    static final Subcommand COMMAND =
            new Subcommand(
                    "agent",
                    "run the node's agent in the foreground",
                    List.of(),
                    List.of(INTERFACE, PORT, VERBOSE),
                    AgentCommand::run);

    static final Subcommand TEARDOWN =
            new Subcommand(
                    "teardown",
                    "remove a stopped agent's interfaces and rules, and keep its state",
                    List.of(),
                    List.of(),
                    (_, _) -> {
                        Agent.tearDown();
                        return Exit.DONE;
                    });

    private AgentCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        int port = arguments.number(PORT, 0, 1, MAX_PORT); // usage errors do not need root
        Agent.prepare();
        AgentConfig config = AgentConfig.load(AgentConfig.FILE);
        String link = arguments.value(INTERFACE);
        if (link != null) {
            config = config.with(Settings.INTERFACE, link);
        }
        if (arguments.has(PORT)) {
            config = config.with(Settings.PORT, port);
        }
        try {
            Agent.run(config, arguments.has(VERBOSE));
            return Exit.DONE;
        } catch (InterruptedException _) {
            console.printError("interrupted");
            return Exit.FAILED;
        }
    }
}

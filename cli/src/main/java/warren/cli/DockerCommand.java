// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.agent.base.config.AgentConfig;
import warren.control.DockerNetwork;
import warren.control.Outcome;
import warren.control.Routes;

/// `warren docker enable` and `warren docker disable`.
final class DockerCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "docker",
                    "create or remove the Docker network `warren` on this node",
                    List.of("enable|disable"),
                    List.of(Option.JSON),
                    DockerCommand::run);

    private DockerCommand() {}

    static boolean isEnable(String word) throws UsageException {
        return switch (word) {
            case "enable" -> true;
            case "disable" -> false;
            default -> throw new UsageException("expected enable or disable");
        };
    }

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        boolean enable = isEnable(arguments.operand(0));
        Outcome<DockerNetwork> outcome =
                console.agent().call(enable ? Routes.ENABLE_DOCKER : Routes.DISABLE_DOCKER);
        DockerNetwork network = outcome.get();

        if (!System.getenv().getOrDefault("DOCKER_HOST", "").isEmpty()) {
            console.err()
                    .println(
                            "note: the agent does not see this shell's DOCKER_HOST; to use that daemon, set docker-socket in "
                                    + AgentConfig.FILE);
        }
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else if (enable) {
            KeyValueTable facts = new KeyValueTable();
            facts.add("network", network.name());
            facts.add("subnet", network.subnet());
            facts.add(
                    "try",
                    "docker run --network "
                            + Objects.requireNonNullElse(network.alternative(), network.name())
                            + " IMAGE");
            facts.print(console.out());
        }
        network.problems().forEach(console.errors()::print);
        return Exit.DONE;
    }
}

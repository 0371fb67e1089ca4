// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.CniSetup;
import warren.control.api.Outcome;
import warren.control.api.Routes;

/// `warren cni enable` and `warren cni disable`.
final class CniCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "cni",
                    "install or remove the network plugin for containerd and Podman",
                    List.of("enable|disable"),
                    List.of(Option.JSON),
                    CniCommand::run);

    private CniCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        boolean enable = DockerCommand.isEnable(arguments.operand(0));
        if (enable) {
            PodmanBackend.letPodmanSelect();
        }
        Outcome<CniSetup> outcome =
                console.agent().call(enable ? Routes.ENABLE_CNI : Routes.DISABLE_CNI);
        CniSetup setup = outcome.get();
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else if (enable) {
            KeyValueTable facts = new KeyValueTable();
            facts.add("network", setup.name());
            facts.add("configuration", setup.file());
            if (!setup.missing().isEmpty()) {
                facts.add(
                        "without",
                        String.join(", ", setup.missing())
                                + " (install containernetworking-plugins, then enable again)");
            }
            facts.print(console.out());
        }
        return Exit.DONE;
    }
}

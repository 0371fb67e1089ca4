// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.CniSetup;
import warren.control.Outcome;
import warren.control.Routes;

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
            describe(setup).print(console.out());
        } else if (setup.edited()) {
            console.out()
                    .println(
                            "kept your configuration as "
                                    + setup.file()
                                    + "; `warren cni enable` restores it");
        }
        return Exit.DONE;
    }

    private static KeyValueTable describe(CniSetup setup) {

        boolean edited = setup.edited();
        KeyValueTable facts = new KeyValueTable();
        facts.add("network", setup.name());
        facts.add("configuration", setup.file() + (edited ? " (edited, so left as it is)" : ""));
        String first = setup.defaultFile();
        if (first != null) {
            facts.add(
                    "default",
                    first.equals(setup.file())
                            ? "containerd and CRI-O use this network"
                            : "containerd and CRI-O use " + first);
        }
        if (!edited && !setup.missing().isEmpty()) {
            facts.add(
                    "without",
                    String.join(", ", setup.missing())
                            + " (install containernetworking-plugins, then enable again; netavark needs neither)");
        }
        return facts;
    }
}

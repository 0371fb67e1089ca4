// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import java.nio.file.Path;
import warren.lab.Command;

/// The real scripts of `./dev` in an otherwise empty checkout. They install and build nothing.
final class DevScripts {
    private static final String HARNESS =
            """
            set -u
            root=$1 CI=true WARREN_TEST_CORES=2 sudo_command=sudo
            unset WARREN_SEED
            cd "$root"
            for script in packaging/setup.sh scripts/*.sh; do . "$script"; done
            ready() { :; }
            ready_for_tests() { :; }
            need_commands() { :; }
            build_and_list() { cp list "$results/tests.tsv"; }
            sleep() { command sleep 0.02; }
            eval "$2"
            """;

    private final String root;

    DevScripts(Path root) {
        this.root = root.toString();
        Command.run("cp", "-R", "../../scripts", "../../packaging", "../../pom.xml", this.root)
                .orFail();
        run(": >list").orFail();
    }

    Command.Result run(String script) {
        return Command.run("bash", "-c", HARNESS, "bash", root, script);
    }

    /// The standard output of a script, without the paths of logs, and then its exit status.
    String summary(String script) {
        Command.Result result = run(script);
        return result.out().replaceAll(" \\(see .*/log\\)", "") + "exit " + result.exit();
    }
}

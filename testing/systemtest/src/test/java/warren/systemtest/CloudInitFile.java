// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// A file of `examples/cloud-init`, whose modules `write_files` and `runcmd` this class imitates.
public record CloudInitFile(String yaml) {
    public static CloudInitFile read(String name) throws IOException {
        return new CloudInitFile(Manual.read(Manual.ROOT.resolve("examples/cloud-init/" + name)));
    }

    public CloudInitFile with(String placeholder, String value) {
        return new CloudInitFile(yaml.replace(placeholder, value));
    }

    /// Writes the files, and returns the script to run.
    public String prepare(Machine machine) {
        for (String path : Manual.find("- path: (.*)", yaml)) {
            machine.write(path, Manual.find("content: '?([^'\n]*)", yaml).getFirst());
        }
        return Manual.find("(?s)\nruncmd:\n  - \\|\n(.*)", yaml).getFirst();
    }

    /// Starts the script with Warren on the path, so that it skips the installation.
    public Running start(WarrenNode node) {
        return start(node, 1).getFirst();
    }

    public List<Running> start(WarrenNode node, int copies) {
        Machine machine = node.machine();
        machine.prependToPath(Path.of(Dist.launcher()).getParent().toString());
        String script = prepare(machine);
        return Stream.generate(
                        () -> machine.start(machine.file("/run/setup.log"), "sh", "-c", script))
                .limit(copies)
                .toList();
    }

    public static void awaitSuccess(Running script) {
        Await.until("the script exits", Await.TIMEOUT, () -> !script.isAlive(), script::output);
        assertEquals(0, script.nsenter().exitValue(), script::output);
    }
}

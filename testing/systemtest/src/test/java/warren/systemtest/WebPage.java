// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// Runs `warren web` on a node, and browser scripts from `src/test/js` in its network namespace.
public final class WebPage implements AutoCloseable {
    private final Machine machine;
    private final Running server;

    public WebPage(WarrenNode node) {
        machine = node.machine();
        server =
                machine.start(
                        machine.file("/run/web-" + System.nanoTime() + ".log"),
                        Dist.launcher(),
                        "web",
                        "--port",
                        "0");
        server.await("the URL is printed", Await.TIMEOUT, () -> server.output().contains("Ctrl-C"));
    }

    public String url() {
        return server.output()
                .lines()
                .filter(line -> line.startsWith("http:"))
                .findFirst()
                .orElseThrow();
    }

    /// Passes the URL and `arguments` to a script, which must succeed, and returns its output.
    public String run(String script, String... arguments) {
        Path file =
                Path.of(
                        System.getProperty("warren.dist"),
                        "../../../testing/systemtest/src/test/js",
                        script + ".js");
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--net=" + machine.network(),
                                "node",
                                file.normalize().toString(),
                                url()));
        line.addAll(List.of(arguments));
        return Command.run(line, "", Await.TIMEOUT).orFail().out().strip();
    }

    @Override
    public void close() {
        server.signal("TERM");
    }
}

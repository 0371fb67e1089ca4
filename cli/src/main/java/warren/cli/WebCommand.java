// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import warren.cli.web.WebServer;
import warren.control.AgentClient;
import warren.control.NodeStatus;
import warren.control.Routes;

/// `warren web`: serves the cluster page until interrupted.
final class WebCommand {
    private static final int DEFAULT_PORT = 9587;
    private static final Option PORT =
            Option.valued(
                    "--port",
                    "PORT",
                    "TCP port on 127.0.0.1; 0 picks a free one (default: " + DEFAULT_PORT + ")");

    static final Subcommand COMMAND =
            new Subcommand(
                    "web",
                    "serve a live, read-only view of the cluster for a browser",
                    List.of(),
                    List.of(PORT),
                    WebCommand::run);

    private WebCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        int port = arguments.number(PORT, DEFAULT_PORT, 0, 65535);
        PrintStream out = console.secretOut(); // the URL contains the page's key
        AgentClient agent = console.agent();
        NodeStatus node = agent.call(Routes.STATUS).node();
        if (node == null) {
            throw new IOException("this node is not in a cluster; see `warren status`");
        }
        if (node.worker() != null) {
            throw new IOException(
                    "this node is a worker, and may not ask other nodes about their paths; run this command on an admin");
        }
        try (WebServer server = new WebServer(agent, node, port)) {
            out.println(server.url());
            out.flush();
            console.err()
                    .printf(
                            "Open this URL in a browser. Ctrl-C stops the server.%n"
                                    + "From another machine, first run: ssh -N -L %1$d:127.0.0.1:%1$d THIS_HOST%n",
                            server.port());
            new CountDownLatch(1).await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Exit.DONE;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import warren.control.Message;
import warren.control.PeerStatus;
import warren.control.ReportText;
import warren.control.Routes;

/// `warren peers`: the other nodes, and how this one reaches them.
final class PeersCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "peers",
                    "list the other nodes and the path to each",
                    List.of(),
                    List.of(Watch.OPTION, Option.JSON),
                    PeersCommand::run);

    private PeersCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        boolean json = arguments.has(Option.JSON);
        if (arguments.has(Watch.OPTION)) {
            return Watch.run(console, json, out -> print(console, json, out));
        }
        print(console, json, console.out());
        return Exit.DONE;
    }

    private static void print(Console console, boolean json, PrintStream out) throws IOException {
        List<PeerStatus> peers = console.agent().call(Routes.PEERS);
        if (json) {
            out.println(Message.jsonText(peers));
        } else {
            PeersText.print(peers, new ReportText(out, console.report().columns()));
        }
    }
}

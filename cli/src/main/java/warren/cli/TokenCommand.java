// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import warren.control.Routes;
import warren.control.Token;

/// `warren token`: prints the join token and nothing else, so that it can be piped.
final class TokenCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "token",
                    "print the join token, which contains the cluster secret",
                    List.of(),
                    List.of(Option.JSON),
                    TokenCommand::run);

    private TokenCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        PrintStream out = console.secretOut();
        Token token = console.agent().call(Routes.TOKEN);
        out.println(arguments.has(Option.JSON) ? token.jsonText() : token.token());
        return Exit.DONE;
    }
}

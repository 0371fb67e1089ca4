// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.Routes;

/// `warren endpoint`: shows or changes where peers reach this node.
final class EndpointCommand {
    private static final Option SET =
            Option.repeatable("--set", "HOST[:PORT]", "advertise this address instead; repeatable");
    private static final Option AUTO = Option.flag("--auto", "advertise the detected addresses");

    static final Subcommand COMMAND =
            new Subcommand(
                    "endpoint",
                    "show or change the addresses that this node advertises",
                    List.of(),
                    List.of(SET, AUTO, Option.JSON),
                    EndpointCommand::run);

    private EndpointCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        List<String> wanted = arguments.values(SET);
        if (arguments.has(AUTO) && !wanted.isEmpty()) {
            throw new UsageException("use either --set or --auto");
        }
        Endpoints endpoints =
                arguments.has(AUTO) || !wanted.isEmpty()
                        ? console.agent().call(Routes.SET_ENDPOINTS, new EndpointRequest(wanted))
                        : console.agent().call(Routes.ENDPOINTS);
        if (arguments.has(Option.JSON)) {
            console.out().println(endpoints.jsonText());
        } else if (endpoints.advertised().isEmpty()) {
            console.out().println("No endpoint. Set one with `warren endpoint --set HOST`.");
        } else {
            for (String each : endpoints.advertised()) {
                console.out()
                        .println(
                                each
                                        + (endpoints.configured().contains(each)
                                                ? " (configured)"
                                                : " (detected)"));
            }
        }
        return Exit.DONE;
    }
}

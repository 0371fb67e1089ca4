// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.Routes;
import warren.control.Trust;
import warren.control.TrustRequest;

/// `warren trust`: the underlay subnets on which this node skips encryption.
final class TrustCommand {
    private static final Option REMOVE = Option.flag("--remove", "stop trusting the subnet");

    static final Subcommand COMMAND =
            new Subcommand(
                    "trust",
                    "use unencrypted VXLAN on a trusted subnet, or list trusted subnets",
                    List.of("[SUBNET]"),
                    List.of(REMOVE, Option.JSON),
                    TrustCommand::run);

    private TrustCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String subnet = arguments.optionalOperand(0);
        boolean remove = arguments.has(REMOVE);
        if (subnet == null && remove) {
            throw new UsageException("--remove requires a SUBNET");
        }
        Trust trust =
                subnet == null
                        ? console.agent().call(Routes.TRUST)
                        : console.agent()
                                .call(Routes.CHANGE_TRUST, new TrustRequest(subnet, remove));
        if (arguments.has(Option.JSON)) {
            console.out().println(trust.jsonText());
        } else if (trust.subnets().isEmpty()) {
            console.out().println("No subnet is trusted: everything is encrypted.");
        } else {
            console.out().println("trusted: " + String.join(", ", trust.subnets()));
            if (!trust.distrusting().isEmpty()) {
                console.out()
                        .println(
                                "not trusted by "
                                        + String.join(", ", trust.distrusting())
                                        + ": traffic to them stays encrypted; if they share this LAN, run"
                                        + " `warren trust SUBNET` there");
            }
        }
        return Exit.DONE;
    }
}

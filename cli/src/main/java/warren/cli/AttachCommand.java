// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.control.AgentClient;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.DataAttachRequest;
import warren.control.ProtectedAttachRequest;
import warren.control.Routes;
import warren.control.text.RuleText;

/// `warren attach`: gives a container an interface on the overlay network.
final class AttachCommand {
    private static final Option NETNS =
            Option.required(
                    "--netns", "PATH", "network namespace: /run/netns/NAME or /proc/PID/ns/net");
    private static final Option IP =
            Option.valued(
                    "--ip",
                    "ADDRESS",
                    "IPv4 address, or the subnet of an isolated network"
                            + " (default: a free address on the default network)");
    private static final Option IFNAME =
            Option.valued("--ifname", "NAME", "interface name in the container (default: eth0)");

    private static final Option ALLOW =
            Option.valued(
                    "--allow",
                    "LIST",
                    "admit only these clients, as in 'web:5432, backup' (default: the whole network)");

    private static final Option KEEPS_DATA =
            Option.flag(
                    "--keeps-data",
                    "withhold the name if another set of data holds it, as for a database");

    static final Subcommand COMMAND =
            new Subcommand(
                    "attach",
                    "attach a network namespace to the overlay network",
                    List.of("NAME"),
                    List.of(NETNS, IP, IFNAME, ALLOW, KEEPS_DATA, Option.JSON),
                    AttachCommand::run);

    private AttachCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        AttachRequest request =
                new AttachRequest(
                        arguments.operand(0),
                        Objects.requireNonNull(arguments.value(NETNS)),
                        arguments.value(IP),
                        arguments.value(IFNAME));
        String allow = arguments.value(ALLOW);
        Attachment attachment = attach(console.agent(), request, allow, arguments.has(KEEPS_DATA));
        String warning = allow == null ? null : RuleText.wildcardWarning(allow);
        if (warning != null) {
            console.warn(warning);
        }
        if (arguments.has(Option.JSON)) {
            console.out().println(attachment.jsonText());
            return Exit.DONE;
        }
        KeyValueTable facts = new KeyValueTable();
        facts.add("container", attachment.name());
        facts.add("address", attachment.address());
        facts.add("gateway", attachment.gateway());
        facts.add("mtu", String.valueOf(attachment.mtu()));
        facts.print(console.out());
        return Exit.DONE;
    }

    /// Each restriction has its own route, so that an older agent refuses the request instead of
    /// ignoring the restriction.
    private static Attachment attach(
            AgentClient agent, AttachRequest request, @Nullable String allow, boolean keepsData)
            throws IOException {
        if (keepsData) {
            return agent.call(Routes.ATTACH_WITH_DATA, new DataAttachRequest(request, allow));
        }
        return allow == null
                ? agent.call(Routes.ATTACH, request)
                : agent.call(Routes.ATTACH_PROTECTED, new ProtectedAttachRequest(request, allow));
    }
}

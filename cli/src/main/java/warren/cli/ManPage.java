// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.util.stream.Collectors.joining;

import java.util.List;
import warren.control.BuildInfo;

/// Generates warren(1) in roff.
final class ManPage {
    private ManPage() {}

    static String render(List<Subcommand> subcommands) {
        return """
            .TH WARREN 1 "" "Warren %s" "User Commands"
            .nh
            .ad l
            .SH NAME
            warren \\- encrypted overlay network for containers
            .SH SYNOPSIS
            .B warren
            .I COMMAND
            .RI [ ARGUMENT ...]
            .SH DESCRIPTION
            Warren connects containers on several Linux hosts through WireGuard.
            Each host runs an agent. Most commands talk to it and need root.
            .PP
            Run \\fBwarren init\\fR on the first host.
            On each other host, pass the output of \\fBwarren invite\\fR to \\fBwarren join \\-\\fR.
            .SH COMMANDS
            %s.TP
            .B warren help [COMMAND]
            list the commands, or a command's options
            .TP
            .B warren version
            print the version
            .SH EXIT STATUS
            0 on success; 1 on failure, with the reason on standard error; 2 on a usage error.
            .SH FILES
            .TP
            .I /etc/warren/agent.conf
            the agent's settings
            .TP
            .I /var/lib/warren
            private keys, the cluster secret and other state
            .TP
            .I /run/warren/agent.sock
            the agent's HTTP API
            .SH SEE ALSO
            .BR wg (8),
            and the manual in
            .IR /usr/share/doc/warren .
            """
                .formatted(
                        BuildInfo.current().version(),
                        subcommands.stream().map(ManPage::command).collect(joining()));
    }

    private static String command(Subcommand subcommand) {
        return item(subcommand.synopsis(), subcommand.summary())
                + subcommand.options().stream()
                        .map(option -> item(option.synopsis(), option.help()))
                        .collect(joining("", ".RS\n", ".RE\n"));
    }

    private static String item(String term, String text) {
        return ".TP\n\\fB" + escape(term) + "\\fR\n\\&" + escape(text) + "\n";
    }

    private static String escape(String text) {
        return text.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga");
    }
}

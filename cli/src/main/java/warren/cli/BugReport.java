// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.agent.machine.process.Tool;
import warren.control.BuildInfo;
import warren.control.Message;
import warren.control.Routes;

/// Collects the text of a bug report. A source that fails contributes its error message.
///
/// The sources are chosen so that none holds a secret: the report reads no state file, environment,
/// process list, crash report or container description. [Redaction] is a second line of defence.
final class BugReport {
    private static final List<String> VERSIONS =
            List.of(
                    "uname -srvm",
                    "cat /etc/os-release",
                    "getconf GNU_LIBC_VERSION",
                    "systemctl --version",
                    "nft --version",
                    "iptables --version",
                    "dockerd --version",
                    "containerd --version",
                    "podman --version");

    private static final List<String> DIAGNOSTICS =
            List.of(
                    "doctor",
                    "peers --verbose",
                    "addresses",
                    "endpoint",
                    "trust",
                    "network list",
                    "device list",
                    "secret status");

    private static final Path STATE_DIRECTORY = AgentConfig.standard().stateDirectory();

    private static final List<String> HOST =
            List.of(
                    "systemctl list-units --all --no-pager warren*",
                    "ls -l " + STATE_DIRECTORY,
                    "df -h /run " + STATE_DIRECTORY,
                    "free -m",
                    "ip -details -stats address",
                    "ip -4 route show table all",
                    "ip -6 route show table all",
                    "ip -4 rule",
                    "ip -6 rule",
                    "tc qdisc",
                    "sysctl -a -r ^net.*(\\.forwarding|\\.rp_filter|conntrack_(count|max)|reserved_ports)$",
                    "nft list ruleset");

    private static final String JOURNAL =
            "journalctl --no-pager --output=short-iso --lines=3000 --unit=warren --unit=warren-*";

    /// Written by the agent's other processes where they do not run as systemd units.
    private static final List<String> LOG_FILES =
            List.of("tunnel.log", "gateway.log", "relay/log", "websocket/log");

    private static final int LOG_LINES = 500;

    private interface Source {
        String read() throws IOException;
    }

    private final Console console;
    private final StringBuilder text = new StringBuilder();

    private BugReport(Console console) {
        this.console = console;
    }

    static String collect(Console console) {
        BugReport report = new BugReport(console);
        report.addVersions();
        report.addSettings();
        report.addDiagnostics();
        HOST.forEach(report::addProgram);
        report.addLegacyIptables();
        report.addLogs();
        return report.text.toString();
    }

    private void addVersions() {
        add("Warren bug report", () -> Instant.now().toString());
        add("this command", () -> BuildInfo.current().text() + ", Java " + Runtime.version());
        VERSIONS.forEach(this::addProgram);
    }

    /// The values in effect instead of the file's text, whose comments may hold an old password.
    private void addSettings() {
        Path file = console.config();
        if (file != null) {
            add("settings", () -> AgentConfig.load(file).toString());
        }
    }

    /// If the agent is down or hangs, each further command would fail or time out in the same way.
    private void addDiagnostics() {
        if (addCommand("status --verbose") == Exit.DONE) {
            add("agent", () -> console.agent().call(Routes.VERSION).text());
            DIAGNOSTICS.forEach(this::addCommand);
            // `warren containers` would add what the containers share.
            add("containers", () -> Message.jsonText(console.agent().call(Routes.CONTAINERS)));
        }
    }

    /// Only for tables that exist, because listing the rules would load the kernel's modules.
    private void addLegacyIptables() {
        for (String family : List.of("ip", "ip6")) {
            if (Files.exists(Path.of("/proc/net/" + family + "_tables_names"))) {
                addProgram(family + "tables-legacy-save");
            }
        }
    }

    private void addLogs() {
        addProgram(JOURNAL);
        for (String name : LOG_FILES) {
            Path file = console.socket().resolveSibling(name);
            if (Files.exists(file)) {
                add(file.toString(), () -> Tool.run("", "tail", "-n" + LOG_LINES, file.toString()));
            }
        }
    }

    private int addCommand(String command) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        var captured =
                new Console(
                        InputStream.nullInputStream(),
                        stream,
                        stream,
                        console.socket(),
                        console.config(),
                        null);
        int code = Commands.run(captured, command.split(" "));
        add("warren " + command, () -> output.toString(UTF_8));
        return code;
    }

    private void addProgram(String line) {
        add(line, () -> Tool.run("", line.split(" ")));
    }

    private void add(String title, Source source) {
        String content;
        try {
            content = source.read();
        } catch (IOException e) {
            content = "unavailable: " + e.getMessage();
        }
        text.append("===== ").append(title).append(" =====\n");
        text.append(Redaction.apply(content).stripTrailing()).append("\n\n");
    }
}

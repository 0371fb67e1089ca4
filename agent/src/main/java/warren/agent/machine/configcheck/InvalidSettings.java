// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.util.ArrayList;
import java.util.List;
import warren.agent.base.config.ParsedFile;
import warren.agent.base.config.ParsedFile.InvalidLine;
import warren.agent.base.config.SettingNames;
import warren.agent.base.config.SettingValues;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.SettingsReport.LineProblem;
import warren.control.text.UserText;

/// Finds what keeps an agent from starting with a file.
record InvalidSettings(ParsedFile file) {
    /// @param values those of the file, with the options of `warren agent` applied
    List<LineProblem> find(SettingValues values) {
        List<LineProblem> found = new ArrayList<>();
        file.invalid().forEach(it -> found.add(new LineProblem(it.line(), describe(it))));
        if (file.hasTransportConflict()) {
            int line = file.lineOf(Settings.TRANSPORT.name());
            Diagnosis conflict =
                    at(line, "conflicts with line " + file.lineOf(Settings.WEBSOCKET.name()))
                            .because("`websocket` makes this node an entry point, which needs UDP")
                            .fix("remove either `transport = websocket` or `websocket`");
            found.add(new LineProblem(line, conflict));
        }
        for (PortTable.Collision collision : new PortTable(values).collisions()) {
            // The port that an invalid line was meant to set is unknown.
            if (file.invalid().stream().noneMatch(it -> collision.involves(it.key()))) {
                found.add(describe(collision));
            }
        }
        return found;
    }

    LineProblem kernelWithoutWireguard() {
        int line = file.lineOf(Settings.TUNNEL.name());
        return new LineProblem(
                line,
                at(line, "requires WireGuard in the kernel")
                        .because("this kernel had no WireGuard when the agent started")
                        .fix(
                                "set `tunnel = auto`, which uses the kernel's WireGuard if there is one"));
    }

    private LineProblem describe(PortTable.Collision collision) {
        int line =
                Settings.names().stream()
                        .filter(collision::involves)
                        .mapToInt(file::lineOf)
                        .max()
                        .orElse(0);
        return new LineProblem(
                line,
                at(line, "causes a port collision")
                        .because(collision.text())
                        .fix("choose another port for " + collision.user()));
    }

    /// Problems reach other nodes and bug reports, and an unrecognised line may be the wrapped end
    /// of a password. Such a line is therefore never quoted.
    private Diagnosis describe(InvalidLine bad) {
        int line = bad.line();
        String key = bad.key();
        if (UserText.isUndecoded(bad.excerpt())) {
            return at(line, "has characters in another encoding")
                    .fix("save the file again as UTF-8");
        }
        if (key.isEmpty()) {
            return at(line, "is not a setting")
                    .fix("write line " + line + " as `key = value`, or start it with `#`");
        }
        if (Settings.names().contains(key)) {
            return at(line, "has an invalid value")
                    .because(evidence(bad))
                    .fix("correct or remove line " + line);
        }
        String closest = SettingNames.closest(key);
        Diagnosis unknown = at(line, "has an unknown key");
        return SettingNames.isTypingError(key) || closest.startsWith(key)
                ? unknown.fix("replace `" + key + "` with `" + closest + "`")
                : unknown.fix(
                        "remove line " + line + ", or use one of the keys that this command lists",
                        "warren config show");
    }

    /// A `proxy` line also ends up in another value if it is appended without a line break.
    private static String evidence(InvalidLine bad) {
        if (bad.key().equals(Settings.PROXY.name())) {
            return "`proxy`: " + bad.reason();
        }
        return bad.excerpt().matches("(?i).*(@|proxy *=).*")
                ? "the value of `" + bad.key() + "` is not shown, because it may hold a password"
                : "`" + bad.excerpt() + "`: " + bad.reason();
    }

    private Diagnosis at(int line, String predicate) {
        return ProblemCode.SETTING_INVALID.of(
                "line " + line + " of " + file.name() + " " + predicate);
    }
}

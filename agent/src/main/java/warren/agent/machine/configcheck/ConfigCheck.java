// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import warren.agent.base.config.ParsedFile;
import warren.agent.base.config.SettingValues;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.SettingsReport;
import warren.control.SettingsReport.LineProblem;
import warren.control.SettingsReport.Source;
import warren.control.SettingsReport.Value;
import warren.control.text.UserText;

/// The result of checking `agent.conf`, which needs neither an agent nor root. Immutable.
public final class ConfigCheck {
    private final ParsedFile file;
    private final SettingValues values;
    private final List<LineProblem> invalid;

    private ConfigCheck(ParsedFile file, SettingValues values, List<LineProblem> invalid) {
        this.file = file;
        this.values = values;
        this.invalid = invalid;
    }

    /// See [ParsedFile#parse].
    interface Parser {
        ParsedFile parse(String name, List<String> lines) throws IOException;
    }

    /// @param required whether a missing file is a problem
    public static ConfigCheck read(Path path, boolean required) {
        return read(path, required, UnaryOperator.identity(), ParsedFile::parse);
    }

    /// @param options applies the options of `warren agent` to the values of the file
    static ConfigCheck read(
            Path path, boolean required, UnaryOperator<SettingValues> options, Parser parser) {
        try {
            List<String> lines =
                    !required && Files.notExists(path) ? List.of() : ParsedFile.read(path);
            return of(parser.parse(path.toString(), lines), options);
        } catch (IOException e) {
            String remedy =
                    e.getCause() instanceof AccessDeniedException
                            ? "check the file's permissions, or run the command as root"
                            : "check that this path is a text file with Warren's settings";
            Diagnosis unreadable =
                    ProblemCode.SETTING_INVALID.of(
                            UserText.shorten(String.valueOf(e.getMessage())), remedy);
            var empty =
                    new ParsedFile(path.toString(), SettingValues.DEFAULTS, List.of(), List.of());
            return new ConfigCheck(empty, empty.values(), List.of(new LineProblem(0, unreadable)));
        }
    }

    /// @throws IOException if there are too many settings
    public static ConfigCheck parse(String name, List<String> lines) throws IOException {
        return of(ParsedFile.parse(name, lines), UnaryOperator.identity());
    }

    private static ConfigCheck of(ParsedFile file, UnaryOperator<SettingValues> options) {
        SettingValues values = options.apply(file.values());
        return new ConfigCheck(file, values, new InvalidSettings(file).find(values));
    }

    /// The result on a host whose kernel is known to lack WireGuard.
    ConfigCheck withoutKernelWireguard() {
        if (values.get(Settings.TUNNEL) != Settings.TunnelKind.KERNEL) {
            return this;
        }
        LineProblem unsupported = new InvalidSettings(file).kernelWithoutWireguard();
        return new ConfigCheck(
                file, values, Stream.concat(invalid.stream(), Stream.of(unsupported)).toList());
    }

    /// Whether an agent accepts the file. Ambiguous lines do not keep it from starting.
    public boolean canStart() {
        return invalid.isEmpty();
    }

    /// The values of the file, and all of its problems.
    public SettingsReport report() {
        List<Value> settings = new ArrayList<>();
        for (String key : Settings.names()) {
            settings.add(new Value(key, values.text(Settings.named(key)), source(key), null));
        }
        List<LineProblem> problems = new ArrayList<>(statusProblems());
        problems.addAll(new AmbiguousSettings(file).findUnused());
        problems.sort(Comparator.comparingInt(LineProblem::line));
        return new SettingsReport(file.name(), false, settings, problems);
    }

    /// The invalid lines, then the ambiguous lines. Omits unused lines, which are either harmless
    /// or reported as `websocket-failed`.
    List<LineProblem> statusProblems() {
        return Stream.concat(invalid.stream(), new AmbiguousSettings(file).find().stream())
                .toList();
    }

    /// Whether a `proxy` line has credentials, even if a later line overrides it.
    boolean hasPassword() {
        return file.assignmentsOf(Settings.PROXY.name()).stream()
                .anyMatch(it -> it.value().contains("@"));
    }

    SettingValues values() {
        return values;
    }

    Source source(String key) {
        return file.lineOf(key) > 0 ? Source.FILE : Source.DEFAULT;
    }
}

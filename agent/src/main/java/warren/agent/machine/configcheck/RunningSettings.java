// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Setting;
import warren.agent.base.config.SettingValues;
import warren.agent.base.config.Settings;
import warren.control.Diagnosis;
import warren.control.SettingsReport;
import warren.control.SettingsReport.LineProblem;
import warren.control.SettingsReport.Source;
import warren.control.SettingsReport.Value;

/// Compares the settings with which the agent has started with its file as it is now. Thread-safe.
public final class RunningSettings {
    /// Limits what `status` shows. `warren config check` lists all problems.
    private static final int MAX_FINDINGS = 5;

    private final Path file;
    private final AgentConfig config;
    private final ConfigCheck atStart;
    private final LastParse parser = new LastParse();
    private final boolean lacksKernelWireguard;

    /// @param config just loaded from `file`, with the options of `warren agent` applied
    /// @param tunnelKind `kernel` or `userspace`, whichever the agent has selected
    public RunningSettings(AgentConfig config, Path file, String tunnelKind) {
        this.lacksKernelWireguard =
                config.get(Settings.TUNNEL) == Settings.TunnelKind.AUTO
                        && tunnelKind.equals("userspace");
        this.file = file;
        this.config = config;
        this.atStart = ConfigCheck.read(file, false);
    }

    /// Gives the file mode 600 if other users could read a password in it.
    public void protectPassword() {
        PasswordFile.makePrivate(file, atStart);
    }

    public SettingsReport report() {
        ConfigCheck now = readAgain();
        SettingValues running = config.values();
        List<Value> settings = new ArrayList<>();
        for (String key : Settings.names()) {
            Setting<?> setting = Settings.named(key);
            Source source =
                    config.options().contains(setting) ? Source.OPTION : atStart.source(key);
            boolean changes = now.canStart() && !running.agreesWith(now.values(), setting);
            settings.add(
                    new Value(
                            key,
                            running.text(setting),
                            source,
                            changes ? now.values().text(setting) : null));
        }
        return new SettingsReport(file.toString(), true, settings, now.report().problems());
    }

    /// The problems of the file, for `status` and `doctor`.
    public List<Diagnosis> findings() {
        ConfigCheck now = readAgain();
        List<LineProblem> all = now.statusProblems();
        List<Diagnosis> shown = new ArrayList<>();
        all.stream().limit(MAX_FINDINGS).forEach(it -> shown.add(it.diagnosis()));
        if (!now.canStart()) {
            shown.set(
                    0,
                    shown.getFirst()
                            .because("the agent keeps running, but cannot restart with this file"));
        }
        if (all.size() > shown.size()) {
            shown.add(shown.removeLast().because("`warren config check` lists further problems"));
        }
        Diagnosis password = PasswordFile.problem(file, now);
        if (password != null) {
            shown.add(password);
        }
        return shown;
    }

    private ConfigCheck readAgain() {
        ConfigCheck now = ConfigCheck.read(file, false, this::withOptions, parser);
        return lacksKernelWireguard ? now.withoutKernelWireguard() : now;
    }

    /// A restart with the same options keeps their values.
    private SettingValues withOptions(SettingValues values) {
        for (Setting<?> option : config.options()) {
            values = withOption(values, option);
        }
        return values;
    }

    private <T> SettingValues withOption(SettingValues values, Setting<T> option) {
        return values.withValue(option, config.get(option));
    }
}

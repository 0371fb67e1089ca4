// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.List;
import warren.control.Remedy;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.SettingsReport;

/// Points out settings that the running agent has not read. That is no problem of the node, so it
/// changes no exit code.
final class PendingRestart {
    private PendingRestart() {}

    static void report(Console console) {
        SettingsReport settings =
                console.config() == null ? null : console.ask(Routes.CONFIG).orElse(null);
        if (settings == null || settings.pending().isEmpty()) {
            return;
        }
        ReportText report = console.errors();
        report.paragraph("note: ", settings.file() + " has changed since the agent started");
        report.details(
                List.of("a restart changes `" + String.join("`, `", settings.pending()) + "`"),
                List.of(Remedy.of("restart the agent", "systemctl restart warren")));
    }
}

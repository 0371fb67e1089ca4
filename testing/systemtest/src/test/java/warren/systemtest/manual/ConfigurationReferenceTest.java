// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static warren.systemtest.Manual.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.systemtest.Manual;

/// Compares the configuration reference with the agent's parser and the shipped sources.
final class ConfigurationReferenceTest {
    private static final String PAGE = "docs/reference/configuration.md";
    private static final String CODE = "`(.*?)`";

    @TempDir Path directory;

    /// @param defaults empty if the default cannot be written as a value
    record Setting(String key, List<String> defaults, List<String> examples) {}

    static List<Setting> settings() throws IOException {
        return Manual.find("(?m)^\\| (`.*)", Manual.section(PAGE, "Settings")).stream()
                .map(row -> row.split("\\|", -1))
                .map(
                        cells ->
                                new Setting(
                                        code(cells[0]).getFirst(), code(cells[1]), code(cells[2])))
                .toList();
    }

    @Test
    void listsTheKeysThatTheParserAccepts() throws IOException {
        Set<String> keys = new TreeSet<>(Settings.names());
        assertEquals(keys, new TreeSet<>(settings().stream().map(Setting::key).toList()));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void theDefaultChangesNothingAndTheExamplesAreValid(Setting setting) throws IOException {
        for (String value : setting.defaults()) {
            assertEquals(AgentConfig.standard(), load(setting, value));
        }
        for (String value : setting.examples()) {
            load(setting, value);
        }
        assertNotEquals(AgentConfig.standard(), load(setting, setting.examples().getFirst()));
    }

    @Test
    void thePackagedFileChangesNothingAndShowsEverySetting() throws IOException {
        Path file = ROOT.resolve("packaging/agent.conf");
        assertEquals(AgentConfig.standard(), AgentConfig.load(file));
        for (Setting setting : settings()) {
            List<String> values =
                    Manual.find("(?m)^#" + setting.key() + " = (.*)", Manual.read(file));
            assertEquals(1, values.size(), setting.key());
            AgentConfig shown = load(setting, values.getFirst());
            if (setting.key().matches("(.*-)?port")) {
                assertEquals(AgentConfig.standard(), shown, setting.key());
            }
        }
    }

    @Test
    void listsWarrensEnvironmentVariables() throws IOException {
        String shipped = "\\w+/src/main/.*|packaging/.*";
        Set<String> used = new TreeSet<>();
        for (Path file : Manual.files(ROOT)) {
            if (ROOT.relativize(file).toString().matches(shipped)) {
                used.addAll(Manual.find("[\"{$](WARREN_[A-Z_]+)", Manual.read(file)));
            }
        }
        String section = Manual.section(PAGE, "Environment variables");
        assertEquals(used, new TreeSet<>(Manual.find("`(WARREN_[A-Z_]+)`", section)));
    }

    private static List<String> code(String cell) {
        return Manual.find(CODE, cell);
    }

    private AgentConfig load(Setting setting, String value) throws IOException {
        Path file = directory.resolve("agent.conf");
        return AgentConfig.load(Files.writeString(file, setting.key() + " = " + value));
    }
}

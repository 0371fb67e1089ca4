// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the scripts in `systemtest/` that download or build something once and print its path.
///
/// The checkout is the parent of the working directory, or the system property `warren.checkout`.
public final class Fixtures {
    /// The name of the newest release, for the script `old-release`.
    public static final String LAST_RELEASE = "82335dca";

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private Fixtures() {}

    /// Call it outside test namespaces: it may need the network.
    public static String path(String script, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addFirst(checkout() + "/testing/systemtest/" + script);
        return Command.run(line, "", TIMEOUT).orFail().out().strip();
    }

    /// Tests run in the directory of their module, which lies one or two levels deep.
    private static String checkout() {
        return System.getProperty(
                "warren.checkout", Files.exists(Path.of("../dev")) ? ".." : "../..");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.util.stream.Stream;

/// The program `systemctl`.
interface Systemctl {
    /// @return its output
    String call(String... arguments) throws IOException;

    /// Runs the real program.
    static String run(String... arguments) throws IOException {
        String[] command =
                Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toArray(String[]::new);
        return Tool.runAs(String.join(" ", command), "", command);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Recognises and describes the crash of a child JVM.
final class NativeCrash {
    /// By exit code, which is 128 plus the signal. A JVM that catches a fault exits with `abort`.
    private static final Map<Integer, String> SIGNALS =
            Map.of(
                    132, "SIGILL", 133, "SIGTRAP", 134, "SIGABRT", 135, "SIGBUS", 136, "SIGFPE",
                    139, "SIGSEGV");

    /// The lines of the JVM's banner that name the fault, the native frame and the report file.
    /// They are only quoted; no decision depends on them.
    private static final Pattern DETAIL =
            Pattern.compile("# +(SIG[A-Z]+|C +\\[.*|/.*|There is insufficient memory)");

    private NativeCrash() {}

    static boolean isCrash(int exitCode) {
        return SIGNALS.containsKey(exitCode);
    }

    /// How a process exited, in one line.
    ///
    /// @param banner what the JVM printed about a fatal error, if anything
    static String describe(int exitCode, List<String> banner) {
        List<String> details = new ArrayList<>();
        for (String line : banner) {
            var detail = DETAIL.matcher(line);
            if (detail.lookingAt()) {
                details.add(detail.group(1).replaceFirst("^C +", "in "));
            }
        }
        if (details.isEmpty() && !isCrash(exitCode)) {
            return "its process exited with code " + exitCode;
        }
        return "its process crashed: "
                + (details.isEmpty() ? SIGNALS.get(exitCode) : String.join(", ", details));
    }
}

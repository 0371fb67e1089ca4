// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/// How Docker stops a container.
///
/// @param signal the number of its stop signal
/// @param timeoutSeconds how long Docker waits before it sends SIGKILL; negative for no limit
record StopSettings(int signal, long timeoutSeconds) {
    private static final int SIGKILL = 9;
    private static final int SIGTERM = 15;
    private static final int SIGRTMIN = 34;
    private static final int SIGRTMAX = 64;
    private static final long MIN_STOPPING_SECONDS = 60;

    /// Numbered from 1, as on x86-64 and arm64: see `signal(7)`.
    private static final List<String> SIGNALS =
            List.of(
                    ("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT"
                                    + " CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
                            .split(" "));

    static StopSettings parse(JsonNode config) {
        return new StopSettings(
                number(config.path("StopSignal").stringValue("")),
                config.path("StopTimeout").intValue(0));
    }

    /// Docker accepts forms such as `3`, `quit`, `SIGQUIT` and `SIGRTMIN+3`.
    private static int number(String signal) {
        String name = signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (name.matches("[0-9]{1,2}")) {
            return Integer.parseInt(name);
        }
        if (name.matches("RT(MIN|MAX)([+-][0-9]{1,2})?")) {
            String offset = name.substring("RTMIN".length());
            return (name.startsWith("RTMIN") ? SIGRTMIN : SIGRTMAX)
                    + (offset.isEmpty() ? 0 : Integer.parseInt(offset));
        }
        return SIGNALS.contains(name) ? SIGNALS.indexOf(name) + 1 : SIGTERM;
    }

    /// False for a signal such as SIGHUP, which only makes a server reload its configuration.
    boolean isStoppedBy(String sent) {
        return sent.equals(String.valueOf(signal)) || sent.equals(String.valueOf(SIGKILL));
    }

    /// A container that still runs this long after the signal has ignored it.
    long stoppingNanos() {
        return TimeUnit.SECONDS.toNanos(
                timeoutSeconds < 0
                        ? Integer.MAX_VALUE
                        : Math.max(MIN_STOPPING_SECONDS, timeoutSeconds));
    }
}

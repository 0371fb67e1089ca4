// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Configures the log; nothing else does. Everything goes to standard error, one line per message:
/// `TIME LEVEL LOGGER: sentence key=value`. Libraries log only warnings and errors.
final class Logs {
    // Strong references: the log manager holds loggers weakly, and their levels would be lost.
    private static final Logger OURS = Logger.getLogger("warren");

    /// Helidon's warnings are stack traces of clients' mistakes. The clients get an error response
    /// anyway.
    private static final Logger HTTP = Logger.getLogger("io.helidon");

    private Logs() {}

    static void configure(boolean verbose) {
        Logger root = Logger.getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        Handler stderr = new ConsoleHandler();
        stderr.setFormatter(
                new Line(isJournal(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"))));
        stderr.setLevel(Level.ALL);
        root.addHandler(stderr);
        root.setLevel(Level.WARNING);
        HTTP.setLevel(Level.SEVERE);
        OURS.setLevel(verbose ? Level.FINE : Level.INFO);
    }

    /// Child processes inherit `JOURNAL_STREAM` even if their output is redirected, so its device
    /// and inode must match.
    static boolean isJournal(@Nullable String stream, Path output) {
        try {
            Object device = Files.getAttribute(output, "unix:dev");
            return (device + ":" + Files.getAttribute(output, "unix:ino")).equals(stream);
        } catch (IOException _) {
            return false;
        }
    }

    /// One line per record. A stack trace follows on its own lines.
    static final class Line extends Formatter {
        private final boolean journal;

        /// @param journal whether lines start with a syslog priority instead of the time
        Line(boolean journal) {
            this.journal = journal;
        }

        @Override
        public String format(LogRecord event) {
            String level = level(event.getLevel());
            String message = text(event).replace('\n', ' ');
            String line = level + " " + event.getLoggerName() + ": " + message + "\n";
            if (event.getThrown() != null) {
                StringWriter trace = new StringWriter();
                event.getThrown().printStackTrace(new PrintWriter(trace));
                line += trace;
            }
            if (!journal) {
                return Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line;
            }
            String priority =
                    switch (level) {
                        case "ERROR" -> "<3>";
                        case "WARN" -> "<4>";
                        case "INFO" -> "<6>";
                        default -> "<7>";
                    };
            return line.lines().collect(Collectors.joining("\n" + priority, priority, "\n"));
        }

        /// Formats the message with numbers as plain text: `MessageFormat` would write an MTU as
        /// 1,280.
        private String text(LogRecord event) {
            Object[] parameters = event.getParameters();
            if (parameters != null) {
                event.setParameters(Stream.of(parameters).map(String::valueOf).toArray());
            }
            return formatMessage(event);
        }

        private static String level(Level level) {
            int value = level.intValue();
            if (value >= Level.SEVERE.intValue()) {
                return "ERROR";
            }
            if (value >= Level.WARNING.intValue()) {
                return "WARN";
            }
            return value >= Level.INFO.intValue() ? "INFO" : "DEBUG";
        }
    }
}

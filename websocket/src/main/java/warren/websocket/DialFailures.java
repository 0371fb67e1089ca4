// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The file in which the WebSocket process says why it cannot connect to entry points. The agent
/// tests entry points as root, so it cannot see a failure that affects only this process's user.
/// Each line has an entry point's [Loopback] number and a reason. Thread-safe.
public final class DialFailures implements Closeable {
    private static final Logger LOG = System.getLogger(DialFailures.class.getName());
    private static final String FILE = "failures";
    private static final int MAX_REASON = 200;
    private static final int MAX_BYTES = 8192;

    /// Not a channel, which the interruption of a client's thread would close.
    private final RandomAccessFile file;

    private final Map<Long, String> reasons = new TreeMap<>();

    /// Call it before the process gives up root.
    DialFailures(Path directory) throws IOException {
        file = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
        file.setLength(0);
    }

    /// @param reason null if the entry point is connected, or no longer wanted
    synchronized void set(long number, @Nullable String reason) {
        reasons.compute(number, (_, _) -> reason);
        StringBuilder text = new StringBuilder();
        reasons.forEach((key, value) -> text.append(key + " " + printable(value) + "\n"));
        try {
            file.seek(0);
            file.writeBytes(text.toString());
            file.setLength(text.length());
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot record a failure reason={0}", e.getMessage());
        }
    }

    /// Called by the agent, which does not trust the file's content.
    ///
    /// @return null unless the last attempt to connect has failed
    public static @Nullable String read(Path directory, long number) {
        String prefix = number + " ";
        try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
            return new String(in.readNBytes(MAX_BYTES), ISO_8859_1)
                    .lines()
                    .filter(it -> it.startsWith(prefix))
                    .map(it -> printable(it.substring(prefix.length())))
                    .findFirst()
                    .orElse(null);
        } catch (IOException _) {
            return null; // no process of this release has run
        }
    }

    /// Without control characters, and without the punctuation that marks remedies and commands.
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_REASON))
                .replaceAll("[^\\w .,=:#()/'-]", " ");
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}

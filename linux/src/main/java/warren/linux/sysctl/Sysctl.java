// SPDX-License-Identifier: Apache-2.0
package warren.linux.sysctl;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// One numeric setting under `/proc/sys/net`. Immutable. Read and write it on platform threads: the
/// thread's namespace decides which value is accessed.
public final class Sysctl {
    private static final Path ROOT = Path.of("/proc/sys/net");

    /// The pseudo link whose settings the kernel combines with each link's own.
    public static final String ALL = "all";

    private final Path path;

    private Sysctl(Path path) {
        this.path = path;
    }

    /// A setting by its path below `/proc/sys/net`: `ipv4`, `ip_forward`.
    ///
    /// @throws IllegalArgumentException if a part is empty, contains a slash, or consists of dots
    public static Sysctl net(String first, String... more) {
        Path path = ROOT.resolve(requirePart(first));
        for (String part : more) {
            path = path.resolve(requirePart(part));
        }
        return new Sysctl(path);
    }

    /// A link's setting. A dotted key would not do, since interface names may contain dots.
    public static Sysctl of(LinkSetting setting, String link) {
        return net(setting.protocol, "conf", link, setting.file);
    }

    /// Whether the kernel has this setting. It does not if the link is missing, or for IPv6 if the
    /// kernel was booted without.
    public boolean exists() {
        return Files.exists(path);
    }

    /// The value; null if the kernel does not have this setting, see [#exists].
    public @Nullable Integer find() throws IOException {
        try {
            return readTwice();
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    /// Deleting a link removes its files, even open ones: read(2) then fails with ENOENT, and so
    /// does the next open(2), unless the link was recreated.
    private int readTwice() throws IOException {
        try {
            return read();
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException _) {
            return read();
        }
    }

    public int read() throws IOException {
        String text = text();
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IOException(path + " holds \"" + text + "\", not a number", e);
        }
    }

    /// Reads in one system call: the kernel returns nothing to a second one, and `Files` would read
    /// a single byte first.
    private String text() throws IOException {
        ByteBuffer digits = ByteBuffer.allocate(64);
        try (FileChannel file = FileChannel.open(path)) {
            file.read(digits);
        }
        return StandardCharsets.US_ASCII.decode(digits.flip()).toString().strip();
    }

    /// Sets the setting to `value`. Returns false, and writes nothing, if it has that value
    /// already. Even writing the same value has effects: `forwarding` resets other settings, and
    /// `disable_ipv6` restarts address configuration.
    @CanIgnoreReturnValue
    public boolean write(int value) throws IOException {
        if (read() == value) {
            return false;
        }
        Files.writeString(path, value + "\n", StandardOpenOption.WRITE);
        return true;
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private static String requirePart(String part) {
        boolean dots = part.equals(".") || part.equals("..");
        if (part.isEmpty() || dots || part.indexOf('/') >= 0 || part.indexOf(0) >= 0) {
            throw new IllegalArgumentException("\"" + part + "\" in a sysctl path");
        }
        return part;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import warren.net.PublicKey;
import warren.wireguard.Tai64n;

/// The files in which a userspace tunnel keeps a bound on its handshake timestamps.
public final class TimestampFiles {
    public static final Path DIRECTORY = Path.of("/var/lib/warren");

    private TimestampFiles() {}

    public static Path of(Path directory, PublicKey key) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.toBytes());
            return directory.resolve("handshake-" + HexFormat.of().formatHex(digest, 0, 8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /// The only line of a file.
    public static String content(Tai64n bound) {
        return HexFormat.of().formatHex(bound.toBytes()) + "\n";
    }

    /// Called by the agent after a key rotation. A tunnel without root cannot create a file for
    /// the new key, so it goes on writing to the file that it has open.
    public static void rename(Path directory, PublicKey from, PublicKey to) throws IOException {
        try {
            Files.move(of(directory, from), of(directory, to), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException _) {
            // A tunnel of an earlier release has deleted the file, and creates the new one itself.
        }
    }

    /// Deletes the files that a tunnel created before it gave up root, but never stored a bound in.
    /// Other files stay, because they may belong to a standalone `warren wireguard`.
    public static void deleteUnused(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        String unused = content(Tai64n.ZERO);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "handshake-*")) {
            for (Path file : files) {
                if (Files.size(file) == unused.length()
                        && Files.readString(file, ISO_8859_1).equals(unused)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}

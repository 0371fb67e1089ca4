// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;

/// `warren bugreport`: writes a [BugReport] to a new file that only its owner can read.
final class BugReportCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "bugreport",
                    "write diagnostics and logs, without secrets, to a file or to stdout (-)",
                    List.of("[-|FILE]"),
                    List.of(),
                    BugReportCommand::run);

    private BugReportCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        String name = arguments.optionalOperand(0);
        if ("-".equals(name)) {
            console.out().print(BugReport.collect(console));
            return Exit.DONE;
        }
        Path file = Path.of(name == null ? defaultName() : name).toAbsolutePath();
        OutputStream out = create(file); // first, because collecting can take a minute
        try (out) {
            out.write(BugReport.collect(console).getBytes(UTF_8));
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
        }
        console.out().println(file);
        console.err()
                .println(
                        "The report has no keys or passwords, but it names your hosts, containers"
                                + " and addresses. Read it before you share it.");
        return Exit.DONE;
    }

    private static String defaultName() {
        var time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
        return "warren-bugreport-" + time.format(Instant.now()) + ".txt";
    }

    /// Never follows a link or replaces a file, because root may run this in `/tmp`.
    private static OutputStream create(Path file) throws IOException {
        var owner =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try {
            return Channels.newOutputStream(
                    Files.newByteChannel(file, Set.of(CREATE_NEW, WRITE), owner));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(file + " exists; choose another name", e);
        } catch (NoSuchFileException e) {
            throw new IOException("cannot write " + file + ": its directory does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot write " + file + ": permission denied", e);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Writes the man page and the shell completions. Run by `packaging/stage`.
final class PackageFiles {
    private PackageFiles() {}

    /// @param arguments the package's `usr/share` directory
    static void main(String... arguments) throws IOException {
        Path share = Path.of(arguments[0]);
        List<Completion> commands = Completion.of(Commands.COMMANDS);
        write(share.resolve("man/man1/warren.1"), ManPage.render(Commands.COMMANDS));
        write(share.resolve("bash-completion/completions/warren"), BashCompletion.render(commands));
        write(share.resolve("zsh/vendor-completions/_warren"), ZshCompletion.render(commands));
        write(
                share.resolve("fish/vendor_completions.d/warren.fish"),
                FishCompletion.render(commands));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}

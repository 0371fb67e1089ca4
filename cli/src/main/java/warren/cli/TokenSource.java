// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import warren.control.text.TokenText;
import warren.control.text.UserText;

/// Reads a join token, an invitation or a secret from stdin or a file.
record TokenSource(Console console) {
    private static final int LIMIT = TokenText.LIMIT;

    /// Shorter than any token, which contains at least the 32 bytes of the secret, and longer than
    /// most file names.
    private static final int TOKEN_MIN_LENGTH = 40;

    /// Whether the user typed the token itself instead of its source.
    static boolean looksLikeToken(String source) {
        boolean oneWord = source.chars().noneMatch(c -> c == '/' || Character.isWhitespace(c));
        return source.length() >= TOKEN_MIN_LENGTH
                && (oneWord
                        || source.matches("[A-Za-z0-9+/]{43}=")
                        || TokenText.clean(source).matches("(?s).*warren\\d\\.[\\w-]{32}.*"))
                && !exists(source);
    }

    String read(String source) throws IOException {
        return read(source, "invitation or token");
    }

    /// Reads the value of `--secret-file`.
    String readSecret(String source) throws IOException, UsageException {
        if (looksLikeToken(source)) {
            throw new UsageException(
                    "do not pass the secret as an argument, where other users can read it;"
                            + " give the name of its file, or - for stdin");
        }
        return read(source, "secret");
    }

    /// Removes the whitespace around the text. Error messages never repeat the input.
    private String read(String source, String what) throws IOException {
        byte[] bytes = bytes(source, what);
        try {
            if (bytes.length > LIMIT) {
                throw new IOException("invalid " + what + ": longer than " + LIMIT + " bytes");
            }
            String token = UserText.clean(UserText.decode(bytes));
            if (UserText.isUndecoded(token)) {
                throw new IOException("invalid " + what + ": " + UserText.WRONG_ENCODING);
            }
            if (token.isEmpty()) {
                throw new IOException(
                        "no "
                                + what
                                + ": "
                                + (source.equals("-") ? "stdin" : source)
                                + " is empty");
            }
            return token;
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    private byte[] bytes(String source, String what) throws IOException {
        if (source.equals("-")) {
            promptOnTerminal(what);
            return console.in().readNBytes(LIMIT + 1);
        }
        try (InputStream in = Files.newInputStream(Path.of(source))) {
            return in.readNBytes(LIMIT + 1);
        } catch (NoSuchFileException | InvalidPathException _) {
            throw new IOException("no such file: " + source + " (use - for stdin)");
        } catch (IOException e) {
            throw new IOException("cannot read " + source + ": " + e.getMessage(), e);
        }
    }

    // From JDK 22 to 24 this was never null. Since 25 it is null again if stdin is no terminal.
    @SuppressWarnings("SystemConsoleNull")
    private void promptOnTerminal(String what) {
        if (console.in() == System.in && System.console() != null) {
            console.err().println("Paste the " + what + ", then press Enter and Ctrl-D:");
        }
    }

    private static boolean exists(String source) {
        try {
            return Files.exists(Path.of(source));
        } catch (InvalidPathException _) {
            return false;
        }
    }
}

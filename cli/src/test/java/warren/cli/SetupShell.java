// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs functions of `packaging/setup.sh` in a directory, as if by root. They see only mocks and a
/// few basic tools: neither this machine's package manager nor its JDKs.
final class SetupShell {
    private static final String PRELUDE =
            """
            set -u
            root=$PWD HOME=$PWD WARREN_JDK_CACHE=$PWD/cache WARREN_JDK_MIRROR=file://$PWD/none
            cp -r "$PACKAGING" .
            . packaging/setup.sh
            for tool in cp curl find flock grep gzip head mkdir mv rm sed sha256sum sort tar touch wget; do
              path=$(command -v $tool) && printf '#!/bin/sh\\nexec %q "$@"' "$path" >bin/$tool
            done
            chmod +x bin/*
            PATH=$root/bin
            is_root() { true; }
            eval "real_$(declare -f is_jdk_25)"
            is_jdk_25() { [[ $1 == "$root"/* ]] && real_is_jdk_25 "$@"; }
            """;

    private record Result(int code, String output) {}

    private final Path directory;

    SetupShell(Path directory) throws IOException {
        this.directory = directory;
        Files.createFile(directory.resolve("calls"));
        script("bin/uname", "echo x86_64");
        script("fixture/bin/java", "");
        script("fixture/bin/javac", "");
        Files.writeString(directory.resolve("fixture/release"), "JAVA_VERSION=\"25.0.4\"\n");
    }

    void script(String path, String body) throws IOException {
        Path file = directory.resolve(path);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, "#!/bin/sh\n" + body).toFile().setExecutable(true));
    }

    /// Adds a program whose command lines appear in [#calls].
    void mock(String name, String body) throws IOException {
        script("bin/" + name, "echo \"${0##*/} $*\" >>\"${0%/*}/../calls\"\n" + body);
    }

    List<String> calls(String prefix) throws IOException {
        return Files.readAllLines(directory.resolve("calls")).stream()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    String succeed(String commands) throws IOException, InterruptedException {
        Result result = run(commands);
        assertTrue(result.code() == 0, result::toString);
        return result.output();
    }

    void assertFails(String commands, String message) throws IOException, InterruptedException {
        Result result = run(commands);
        assertTrue(result.code() == 1 && result.output().contains(message), result::toString);
    }

    private Result run(String commands) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", PRELUDE + commands);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("PACKAGING", Path.of("../packaging").toRealPath().toString());
        builder.directory(directory.toFile()).redirectErrorStream(true);
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES));
            return new Result(process.exitValue(), Files.readString(output).strip());
        } finally {
            process.destroyForcibly();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The scripts follow the architecture of the installed programs, which may not be the kernel's.
final class UserlandArchitectureTest {
    @TempDir Path directory;

    private SetupShell machine(String kernel, String getconf) throws IOException {
        SetupShell shell = new SetupShell(directory);
        shell.script("bin/uname", "echo " + kernel);
        shell.script("bin/getconf", getconf);
        return shell;
    }

    @ParameterizedTest
    @CsvSource({
        "x86_64, echo 64, amd64",
        "aarch64, echo 64, arm64",
        "x86_64, echo 32, i386",
        "aarch64, echo 32, arm",
        "armv7l, echo 32, armv7l",
        "aarch64, exit 127, arm64"
    })
    void namesTheArchitecture(String kernel, String getconf, String expected) throws Exception {
        assertEquals(expected, machine(kernel, getconf).succeed("userland_architecture"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aarch64", "x86_64"})
    void installsNothingOnA32BitSystem(String kernel) throws Exception {
        SetupShell shell = machine(kernel, "echo 32");
        shell.mock("apt-get", "");
        shell.mock("apt-cache", "");
        shell.assertFails("need_jdk", "is 32-bit (its kernel is " + kernel + ")");
        shell.assertFails("download_jdk", "no JDK download is pinned");
        shell.assertFails(
                ". \"$PACKAGING/../scripts/package.sh\"; build_packages out quick tar",
                "is 32-bit");
        shell.succeed("want_ipsec_mb");
        assertEquals(List.of(), shell.calls(""));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.linux.privilege.FilteredCalls;
import warren.linux.testing.DebianRoot;
import warren.linux.testing.ForkedTests;
import warren.linux.testing.Programs;

/// Checks the bindings against Debian 13 for AArch64, in user-mode QEMU.
@Tag("root")
@Tag("long")
final class Aarch64Test {
    @TempDir Path directory;

    /// Other tests of this package compare the Java code with the committed numbers.
    @ParameterizedTest
    @CsvSource({"structs", "constants", "netlink"})
    void theCommittedNumbersMatchTheHeaders(String name) throws Exception {
        assertEquals(CompiledNumbers.committed(name), compiled(name));
    }

    @Test
    void syscallNumbersMatchTheHeaders() throws Exception {
        Map<String, String> ours = new HashMap<>();
        for (RawSyscall call : RawSyscall.values()) {
            ours.put(call.name(), Integer.toString(call.number("aarch64")));
        }
        assertEquals(compiled("syscalls"), ours);
        assertEquals(compiled("filtered"), FilteredCalls.of("aarch64"));
    }

    @Test
    @Tag("soak")
    void theBindingsWorkOnTheArm64Jdk() throws Exception {
        DebianRoot root = DebianRoot.of("trixie/arm64", "openjdk-25-jre-headless", "libssl3t64");
        root.relativizeLinks("usr/lib/jvm");
        ForkedTests.run(
                root.emulated("usr/lib/jvm/java-25-openjdk-arm64/bin/java"),
                "libc.CallsTest",
                "WaitingTest",
                "crypto.ChaCha20Poly1305KeyTest");
    }

    /// Uses TCC because it is a single process: QEMU cannot start others without `binfmt_misc`.
    private Map<String, String> compiled(String name) throws Exception {
        DebianRoot root = DebianRoot.of("trixie/arm64", "tcc", "libc6-dev");
        String libraries = root.path("usr/lib/aarch64-linux-gnu");
        String program = directory.resolve(name).toString();
        Programs.run(
                root.emulated(
                        "usr/bin/tcc",
                        "-nostdinc",
                        "-nostdlib",
                        "-I" + libraries + "/tcc/include",
                        "-I" + root.path("usr/include/aarch64-linux-gnu"),
                        "-I" + root.path("usr/include"),
                        "-o",
                        program,
                        "src/test/resources/warren/linux/libc/" + name + ".c",
                        libraries + "/crt1.o",
                        libraries + "/libc.so.6"));
        return CompiledNumbers.lines(Programs.run(root.emulated(program)));
    }
}

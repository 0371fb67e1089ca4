// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.linux.testing.DebianRoot;
import warren.linux.testing.Programs;

/// The real tunnel carries traffic although both optional libraries are unusable.
@Tag("root")
@Tag("long")
final class BrokenLibraryTest {
    private static final String CRASH = "{ return *(volatile int *) 0; }";

    /// Only the versions can be read; the first real use crashes.
    private static final String LIBRARY =
            """
            int imb_get_version() { return %s; }
            long OpenSSL_version_num() { return %s; }
            int imb_get_mb_mgr_size() CRASH
            int imb_set_pointers_mb_mgr() CRASH
            int init_mb_mgr_auto() CRASH
            int EVP_chacha20_poly1305() CRASH
            int EVP_CIPHER_CTX_new() CRASH
            int EVP_CIPHER_CTX_free() CRASH
            int EVP_CIPHER_CTX_ctrl() CRASH
            int EVP_CipherInit_ex() CRASH
            int EVP_CipherUpdate() CRASH
            int EVP_CipherFinal_ex() CRASH
            """;

    @TempDir Path directory;

    @Test
    void aCrashInIpsecMbFallsBack() throws Exception {
        String log = pingWith(LIBRARY.formatted("0x020500", "0"));
        assertTrue(log.contains("crashed: SIGSEGV, in [libIPSec_MB.so.2+"), log);
        assertTrue(log.contains("restarting without ipsec-mb\n"), log);
        assertFalse(log.contains("libcrypto"), log);
    }

    @Test
    void aCrashInLibcryptoFallsBack() throws Exception {
        String log = pingWith(LIBRARY.formatted("0", "0x30000000"));
        assertTrue(log.contains("crashed: SIGSEGV, in [libcrypto.so.4+"), log);
    }

    @Test
    void unknownMajorVersionsAreSkipped() throws Exception {
        String log = pingWith(LIBRARY.formatted("0x030000", "0x50000000"));
        assertFalse(log.contains("crashed"), log);
    }

    /// On an unsupported processor, libIPSec_MB leaves the manager's function pointers null.
    @Test
    void aMissingFunctionDisablesItsLibrary() throws Exception {
        String log =
                pingWith(
                        LIBRARY.formatted("0x020000", "0x30000000")
                                .replace("EVP_CipherUpdate", "renamed")
                                .replace("CRASH", "{ return 4096; }"));
        assertTrue(log.contains("libcrypto.so.4 has no EVP_CipherUpdate"), log);
        assertTrue(log.contains("libIPSec_MB.so.2 does not support this processor"), log);
    }

    /// Returns the log of a tunnel that found `source` under the names of both libraries.
    private String pingWith(String source) throws Exception {
        Path file = Files.writeString(directory.resolve("broken.c"), source);
        String compiler = DebianRoot.of("trixie", "tcc").path("wrap/tcc");
        try (var pair = new TestPair()) {
            for (String name : List.of("libIPSec_MB.so.2", "libcrypto.so.4")) {
                Programs.run(
                        List.of(
                                compiler,
                                "-shared",
                                "-nostdlib",
                                "-DCRASH=" + CRASH,
                                "-o",
                                pair.a.machine.file("/run/" + name).toString(),
                                file.toString()));
            }
            String script =
                    """
                    unset WARREN_AEAD; ulimit -c 0; cd /run
                    LD_LIBRARY_PATH=/run LOG_LEVEL=debug "$@" >start.log 2>&1
                    """;
            List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
            command.addAll(List.of(TestNode.warren(TestPair.TUNNEL)));
            boolean started = pair.a.succeeds(command.toArray(String[]::new));
            assertTrue(started, pair.a.log("start.log"));
            pair.b.startWireguardGo(TestPair.TUNNEL);
            pair.configure(4);
            pair.a.run("ping -c 1 -w 30 10.9.0.2");
            String log = pair.a.log("start.log");
            assertTrue(log.contains("aead=jce "), log);
            return log;
        }
    }
}

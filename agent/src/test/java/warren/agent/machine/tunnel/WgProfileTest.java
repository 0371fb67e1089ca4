// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WgProfileTest {
    @TempDir Path root;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text + "\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            wg (enforce)       | ''                              | true
            wg (enforce)       | '# /run/wireguard/ r,'          | true
            wg (enforce)       | '/run/wireguard/{,*.sock} rw,'  | false
            wg (enforce)       | 'file rw @{run}/wireguard/{,**},' | false
            wg (complain)      | ''                              | false
            wg-quick (enforce) | ''                              | false
            """)
    void reportsAnEnforcedProfileThatLacksTheDirectory(
            String loaded, String additions, boolean isBlocked) throws IOException {
        write("usr/bin/wg", "");
        write("sys/kernel/security/apparmor/profiles", "man_filter (enforce)\n" + loaded);
        write("etc/apparmor.d/wg", "file rw @{etc_rw}/wireguard/{,**},");
        write("etc/apparmor.d/local/wg", additions);
        assertNull(new WgProfile(root).problem());

        Files.createDirectories(root.resolve("run/wireguard"));

        assertEquals(isBlocked ? WgProfile.blocked() : null, new WgProfile(root).problem());
    }
}

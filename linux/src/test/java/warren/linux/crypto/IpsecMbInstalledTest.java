// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// The cipher tests leave out libIPSec_MB where it is missing. That must not happen in a full run,
/// for which `./dev` installs the library.
@Tag("root")
@EnabledIfSystemProperty(named = "os.arch", matches = "amd64")
final class IpsecMbInstalledTest {
    @Test
    void theLibraryLoads() {
        assertTrue(IpsecMb.load().isPresent(), "libIPSec_MB is missing or does not load");
    }
}

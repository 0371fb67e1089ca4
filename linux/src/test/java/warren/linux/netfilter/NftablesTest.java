// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.linux.namespace.TestNamespace;
import warren.linux.netlink.NetlinkException;
import warren.linux.testing.LeakCheck;

/// Compares the kernel's counters with what `nft` did.
@Tag("root")
@ExtendWith(LeakCheck.class)
class NftablesTest {
    @Test
    void everyTransactionCountsOnceAndReadingDoesNot() throws IOException {
        try (var here = TestNamespace.create();
                var nftables = here.namespace().run(Nftables::open)) {
            int start = nftables.generation();
            here.command("nft add table inet wnf");
            assertEquals(start + 1, nftables.generation());
            here.command("nft add table inet a; add table inet b; add set inet a s { type mark; }");
            here.command("nft list ruleset");
            assertEquals(start + 2, nftables.generation());
            here.command("nft flush ruleset");
            assertEquals(start + 3, nftables.generation());
        }
    }

    @Test
    void namedCounterReportsItsPackets() throws IOException {
        try (var here = TestNamespace.create();
                var nftables = here.namespace().run(Nftables::open)) {
            here.command(
                    "nft add table inet wnf; add counter inet wnf seen { packets 77 bytes 4711; }");
            assertEquals(77, nftables.packets("wnf", "seen"));
            assertThrows(NetlinkException.class, () -> nftables.packets("wnf", "unseen"));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

class NameClaimFuzzTest {
    private static final NodeId SELF = new NodeId(1, 2);

    /// Nodes of all later releases must read these names.
    @Test
    void theMarkerKeepsItsFormat() {
        var claim =
                new NameClaim(
                        NameClaim.key("db"),
                        12,
                        ServiceId.hashed("one", "cache"),
                        NameClaim.Kind.PROJECT,
                        -1_800_000_000L,
                        true);
        assertEquals("7bdc25d1694e-12-peyh86ww-7692c3ad5e1ecee0-s.h.w.invalid", claim.encode());
        assertEquals(claim, NameClaim.parse(claim.encode()));
    }

    @FuzzTest
    void marker(byte[] bytes) {
        NameClaim claim =
                NameClaim.parse(new String(bytes, StandardCharsets.ISO_8859_1) + ".h.w.invalid");
        if (claim != null) {
            assertTrue(NamedAddress.isName(claim.encode()));
            assertEquals(claim, NameClaim.parse(claim.encode()));
        }
    }

    @FuzzTest
    void file(byte[] bytes) {
        List<OwnName> names;
        try {
            names = OwnNamesFile.parse(bytes, SELF);
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(names, OwnNamesFile.parse(OwnNamesFile.encode(names, SELF), SELF));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;

class KeyNoticeFuzzTest {
    private static final IdentityKey SENDER = Nodes.identity(1).key();

    @FuzzTest
    void datagramOrDecryptedBody(byte[] bytes) {
        assertNull(KeyNotice.open(bytes, SENDER, new byte[32]));
        KeyNotice notice = KeyNotice.parse(bytes);
        assertTrue(
                notice == null || !notice.request() || bytes.length > NodeRecord.MAX_LENGTH,
                "a short request would amplify");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;

class KeyNoticeTest {
    private static final Identity A = Nodes.identity(1);
    private static final Identity B = Nodes.identity(2);
    private static final NodeRecord RECORD =
            NodeRecord.signWithOptionalFields(
                    Nodes.record(A, "secret-name", 1).content(),
                    B.agreementKey(),
                    null,
                    null,
                    A,
                    Nodes.CLUSTER);
    private static final byte[] KEY = KeyNotice.pairKey(B, RECORD);

    private static byte[] seal(boolean request) {
        return new KeyNotice(request, KeyNotice.digest(RECORD.wireguardKeys()), RECORD)
                .seal(B.key(), KeyNotice.pairKey(A, Nodes.record(B, "b", 1)), new Random(1));
    }

    @Test
    void carriesTheRecordEncryptedAndFitsTheSmallestMtu() {
        byte[] request = seal(true);
        KeyNotice opened = KeyNotice.open(request, A.key(), KEY);
        assertTrue(opened.request());
        assertEquals(RECORD, opened.record());
        assertEquals(B.agreementKey(), opened.record().wireguardKeys().next());
        assertEquals(1104, request.length);
        assertFalse(new String(request, ISO_8859_1).contains("secret-name"));
        assertNull(Probe.head(request), "older nodes drop it");
    }

    @Test
    void rejectsChangedTruncatedReflectedAndForeignNotices() {
        byte[] reply = seal(false);
        for (int i = 0; i < reply.length; i++) {
            byte[] changed = reply.clone();
            changed[i] ^= 1;
            assertNull(KeyNotice.open(changed, A.key(), KEY));
            assertNull(KeyNotice.open(Arrays.copyOf(reply, i), A.key(), KEY));
        }
        assertNull(KeyNotice.open(reply, B.key(), KEY));
        assertNull(KeyNotice.open(reply, A.key(), KeyNotice.pairKey(Nodes.identity(3), RECORD)));
    }

    @Test
    void frozenSampleStillOpens() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("key-notice.bin")) {
            byte[] sample = in.readAllBytes();
            KeyNotice opened = KeyNotice.open(sample, A.key(), KEY);
            assertEquals(
                    new KeyNotice.Header(KeyNotice.alias(A.key()), KeyNotice.alias(B.key())),
                    KeyNotice.Header.of(sample));
            assertEquals(RECORD.wireguardKeys(), opened.record().wireguardKeys());
            assertEquals(KeyNotice.digest(RECORD.wireguardKeys()), opened.held());
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.Map;
import warren.cluster.join.InvitationId;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;
import warren.cluster.store.StateFiles;

final class InvitationsFileFuzzTest {
    private static final NodeId ISSUER = new NodeId(1, 2);

    @FuzzTest
    void file(byte[] body) {
        assertReadBack(InvitationsFile.KIND, body);
        assertReadBack(InvitationsFile.WORKER_KIND, body);
    }

    private static void assertReadBack(int kind, byte[] body) {
        byte[] file = StateFiles.seal(kind, new WireWriter().put(ISSUER).put(body));
        List<IssuedInvitation> entries;
        try {
            entries = InvitationsFile.parse(kind, ISSUER, file);
        } catch (IllegalArgumentException _) {
            return;
        }
        entries.forEach(IssuedInvitation::status);
        assertArrayEquals(file, InvitationsFile.encode(kind, ISSUER, entries));
        assertEquals(List.of(), InvitationsFile.parse(kind, new NodeId(3, 4), file));
    }

    @FuzzTest
    void dials(byte[] body) {
        Map<InvitationId, HostPort> targets;
        try {
            targets = DialsFile.parse(StateFiles.seal(DialsFile.KIND, new WireWriter().put(body)));
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(targets, DialsFile.parse(DialsFile.encode(targets)));
    }
}

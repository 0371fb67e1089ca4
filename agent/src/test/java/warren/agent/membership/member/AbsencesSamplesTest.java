// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateSamples;
import warren.agent.base.store.WireSamples;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.NodeId;

/// Reads the `absences` that 542508b9 wrote.
final class AbsencesSamplesTest {
    private static final String SAMPLE = "542508b9/gateway";

    @Test
    void aDeadMemberKeepsItsDuration(@TempDir Path directory) throws IOException {
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        Absences absences = parse(files.directory().read(NodeFiles.ABSENCES));
        assertEquals(
                Set.of(NodeId.parse(StateSamples.status(SAMPLE, "/dead").stringValue())),
                absences.durationsOf(files.load().others()).keySet());
    }

    @Test
    void droppedMembersAreRemembered() throws IOException {
        NodeId id = NodeId.parse("0123456789abcdef0123");
        var dropped =
                List.of(
                        new DroppedMember(id, 1, 2, false, null),
                        new DroppedMember(id, 3, 4, true, null));
        assertEquals(dropped, parse(WireSamples.read("542508b9", "absences")).dropped());
    }

    private static Absences parse(byte[] file) {
        Absences absences = Absences.parse(file, line -> fail("line " + line + " is damaged"));
        assertArrayEquals(file, absences.encode());
        return absences;
    }
}

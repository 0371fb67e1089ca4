// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.NodeId;

final class AbsencesFuzzTest {
    private static final String FILE =
            """
            00000000000000000001 7 DEAD 90
            00000000000000000002 9223372036854775807 DROPPED 3
            00000000000000000003 2 EXPIRED 65535
            00000000000000000004 2 EXPIRED 1 %s
            """
                    .formatted("0f".repeat(32));
    private static final Absences PARSED =
            new Absences(
                    Map.of(new Absences.Key(new NodeId(0, 1), 7, "DEAD"), Duration.ofSeconds(90)),
                    List.of(
                            new DroppedMember(new NodeId(0, 2), Long.MAX_VALUE, 3, false, null),
                            new DroppedMember(new NodeId(0, 3), 2, 65535, true, null),
                            new DroppedMember(new NodeId(0, 4), 2, 1, true, "0f".repeat(32))));

    /// Each two bytes of the input replace one byte of a valid file.
    @FuzzTest
    void edited(byte[] edits) {
        byte[] file = FILE.getBytes(US_ASCII);
        for (int i = 0; i + 1 < edits.length; i += 2) {
            file[(edits[i] & 0xff) % file.length] = edits[i + 1];
        }
        Absences parsed = Absences.parse(file, _ -> {});
        assertEquals(parsed, Absences.parse(parsed.encode(), line -> fail("line " + line)));
    }

    @Test
    void everySingleEditIsSkippedOrSurvivesSaving() {
        assertEquals(FILE, new String(PARSED.encode(), US_ASCII));
        for (int at = 0; at < FILE.length(); at++) {
            for (int value = 0; value < 256; value++) {
                edited(new byte[] {(byte) at, (byte) value});
            }
        }
    }

    @Test
    void aDamagedLineIsReportedAndTheOthersAreKept() {
        List<Integer> damaged = new ArrayList<>();

        assertEquals(PARSED, Absences.parse(("junk\n" + FILE).getBytes(US_ASCII), damaged::add));
        assertEquals(List.of(1), damaged);
    }
}

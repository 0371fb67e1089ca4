// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;

final class AgeFileTest {
    private static final NodeId SELF = new NodeId(1, 2);
    private static final Duration INTERVAL = Duration.ofSeconds(600);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"1000, 50", "1030, 80", "0, 50"})
    void theAgeGrowsWhileTheAgentIsStoppedAndNeverFalls(long now, long expected)
            throws IOException {
        open(SELF).save(age(-7, 50), Instant.ofEpochSecond(1000));

        assertEquals(age(-7, expected), open(SELF).load(Instant.ofEpochSecond(now)));
    }

    @Test
    void theFileOfAnotherNodeHasNoAge() throws IOException {
        open(new NodeId(3, 4)).save(age(1, 50), Instant.EPOCH);

        assertNull(open(SELF).load(Instant.EPOCH));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 649, 1599, 1 50 1000",
        "1, 650, 1600, 1 650 1600",
        "2, 60, 1010, 2 60 1010",
        "1, 60, 1070, 1 60 1070",
        "1, 60, 950, 1 60 950"
    })
    void anUpdateIsWrittenAfterTheIntervalANewLabelOrAClockStep(
            long label, long seconds, long now, String expected) throws IOException {
        AgeFile file = open(SELF);
        file.update(age(1, 50), Instant.ofEpochSecond(1000), INTERVAL);

        file.update(age(label, seconds), Instant.ofEpochSecond(now), INTERVAL);

        assertEquals(expected + " " + SELF + "\n", Files.readString(directory.resolve("age")));
    }

    private AgeFile open(NodeId node) throws IOException {
        return new AgeFile(StateDirectory.open(directory), "age", node);
    }

    private static AgeFile.Age age(long label, long seconds) {
        return new AgeFile.Age(label, Duration.ofSeconds(seconds));
    }
}

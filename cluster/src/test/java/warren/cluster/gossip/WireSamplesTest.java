// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.node.Capability;
import warren.cluster.node.NodeRecord;

/// Reads what earlier releases wrote. `testing/systemtest/wire-samples` creates the samples. Of the
/// builds before the last release, only the formats that are also stored have samples.
final class WireSamplesTest {
    private record Sample(List<String> columns) {
        String format() {
            return columns.get(0);
        }

        byte[] bytes() {
            return Base64.getDecoder().decode(columns.get(1));
        }

        String decode() {
            return EntryPointDecoder.decode(format(), bytes());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3e15212", "0.1.0", "110ed4d3", "44c7da73", "542508b9", "82335dca"})
    void samplesDecodeAsTheyDidForTheirWriter(String release) throws IOException {
        for (Sample sample : samples(release)) {
            assertEquals(sample.columns().get(2), sample.decode(), sample.format());
        }
    }

    @Test
    void everyDatagramTypeHasASample() throws IOException {
        assertEquals(
                14,
                samples("82335dca").stream()
                        .filter(sample -> sample.format().equals("datagram"))
                        .map(sample -> sample.bytes()[1])
                        .distinct()
                        .count());
    }

    @ParameterizedTest
    @CsvSource({
        "3e15212, , false",
        "0.1.0, 0.1.0, true",
        "110ed4d3, 0.1.0, true",
        "44c7da73, 0.1.0, true",
        "542508b9, 0.2.0, true",
        "82335dca, 0.3.0, true"
    })
    void recordsCarryVersionAndCapabilities(
            String release, @Nullable String version, boolean capable) throws IOException {
        NodeRecord record = (NodeRecord) NodeRecord.parse(first(release, "record").bytes());
        assertEquals(version, record.version());
        assertEquals(!release.equals("82335dca"), record.isTooOld());
        assertEquals(capable, record.supports(Capability.NAME_PUSH));
        assertEquals(capable, record.supports(Capability.NETWORKS));
    }

    @ParameterizedTest
    @CsvSource({
        "record, UNKNOWN_VERSION",
        "datagram, BAD_MAC",
        "join-request, WRONG_VERSION",
        "join-reply, WRONG_VERSION"
    })
    void theRetiredProtocolIsRefused(String format, String reason) throws IOException {
        assertEquals(reason, first("4000774", format).decode());
    }

    @Test
    void tokensOfTheRetiredProtocolStillParse() throws IOException {
        assertEquals("0123456789 1 true [192.0.2.7:51820]", first("4000774", "token").decode());
    }

    private static Sample first(String release, String format) throws IOException {
        return samples(release).stream()
                .filter(sample -> sample.format().equals(format))
                .findFirst()
                .orElseThrow();
    }

    private static List<Sample> samples(String release) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/wire", release, "cluster.tsv"))
                .stream()
                .map(line -> new Sample(List.of(line.split("\t"))))
                .toList();
    }
}

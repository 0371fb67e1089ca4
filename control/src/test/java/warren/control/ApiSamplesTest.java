// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads the JSON that earlier releases wrote. `testing/systemtest/wire-samples` creates the
/// samples.
final class ApiSamplesTest {
    /// Today's record for each record of the samples that has another name.
    private static final Map<String, Class<? extends Message>> RENAMED =
            Map.ofEntries(
                    Map.entry("ContainerDetail", ClusterContainer.class),
                    Map.entry("DoctorDetail", DoctorResult.class),
                    Map.entry("EphemeralJoinRequest", JoinRequest.class),
                    Map.entry("InvitationDetail", NewInvitation.class),
                    Map.entry("JoinOptions", JoinRequest.class),
                    Map.entry("PeerDetail", PeerStatus.class),
                    Map.entry("PingDetail", PingReport.class),
                    Map.entry("PortDetail", PortReport.class),
                    Map.entry("Problem", ErrorResponse.class),
                    Map.entry("RefusalDetail", ErrorResponse.class),
                    Map.entry("RowDetail", MatrixRow.class),
                    Map.entry("SideDetail", PathSide.class),
                    Map.entry("StatusDetail", Status.class),
                    Map.entry("Step", CheckLine.class),
                    Map.entry("StepDetail", CheckResponse.class),
                    Map.entry("WhyDetail", WhyResult.class));

    /// The release sends these records only as part of one of the above.
    private static final Set<String> PARTS =
            Set.of(
                    "ClusterContainer",
                    "Explanation",
                    "Finding",
                    "MatrixRow",
                    "PathSide",
                    "PeerStatus",
                    "PingReport",
                    "Status");

    /// Fields that are computed from others, so the samples' arbitrary values are not kept.
    private static final String DERIVED =
            "(Peer|Ping|Row)Detail.*\\.(path|ephemeral)|(Status|Side|Doctor|Why)Detail\\.(problems|findings)|WhyDetail\\.(verdict|causes|related)";

    @ParameterizedTest
    @ValueSource(strings = "82335dca")
    void everyFieldIsReadAndWrittenBack(String release) throws Exception {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/wire", release, "api.tsv"));
        assertFalse(lines.isEmpty());
        for (String line : lines) {
            String[] columns = line.split("\t", 2);
            String name = columns[0].replace("api.", "");
            if (PARTS.contains(name)) {
                continue;
            }
            Message message = Message.read(type(name), columns[1].getBytes(UTF_8));
            assertContains(
                    JsonMapper.shared().readTree(columns[1]),
                    JsonMapper.shared().readTree(message.json()),
                    name);
        }
    }

    private static void assertContains(JsonNode expected, JsonNode actual, String path) {
        if (path.matches(DERIVED)) {
            assertFalse(actual.isMissingNode(), path);
        } else if (path.matches("(Step|Port)Detail.finding")) {
            assertTrue(actual.isMissingNode(), "the release reads only the diagnosis");
        } else if (expected.isObject()) {
            expected.propertyNames()
                    .forEach(
                            name ->
                                    assertContains(
                                            expected.get(name),
                                            actual.path(name),
                                            path + "." + name));
        } else if (expected.isArray()) {
            assertEquals(expected.size(), actual.size(), path);
            for (int i = 0; i < expected.size(); i++) {
                assertContains(expected.get(i), actual.path(i), path);
            }
        } else {
            assertEquals(expected, actual, path);
        }
    }

    private static Class<? extends Message> type(String name) throws ClassNotFoundException {
        return RENAMED.containsKey(name)
                ? RENAMED.get(name)
                : Class.forName("warren.control." + name).asSubclass(Message.class);
    }
}

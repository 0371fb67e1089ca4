// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExemptionsTest {
    @Test
    void theManualNamesExactlyTheseExceptions() throws IOException {
        String page = Files.readString(Path.of("explore.md"));
        String section = page.split("\n## Exceptions\n", 2)[1].split("\n## ", 2)[0];
        assertEquals(
                Stream.of(Exemption.values()).map(Labels::of).sorted().toList(),
                Pattern.compile("(?m)^[|] `([a-z-]+)` [|]")
                        .matcher(section)
                        .results()
                        .map(it -> it.group(1))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "public, inject birch power-off, ''",
        "public, inject birch container-lose-link container=b, container-scan",
        "public, inject birch container-link-down container=b, container-damaged",
        "public, inject birch kill-agent, dns-stopped",
        "public, inject birch kill-agent; rotate-key alder, agent-stopped",
        "symmetric, inject alder power-off, nat-without-relay",
        "https-only, inject alder drop-relay-port, ''",
        "public, inject birch drop-handshakes, session-lasts",
        "public, add-device birch d; inject birch drop-device-port, device-filtered",
        "public forget-after=30, inject birch drop-all direction=in, expiry-open",
        "public, trust birch, trusted-lan",
        "public, attach birch d network=red; inject birch lose-rules, rules-flushed"
    })
    void stepsLeadToTheirExceptions(String birch, String steps, String expected) {
        World world = Worlds.cluster("websocket=443", birch, "symmetric", steps);
        assertEquals(
                expected,
                new Exemptions(world)
                        .list().stream()
                                .filter(it -> it != Exemption.STATUS_CACHE)
                                .distinct()
                                .map(Labels::of)
                                .collect(Collectors.joining(" ")));
    }

    @Test
    void theTallyCountsEachPairOfEachCheck() {
        World world = Worlds.lan("inject birch container-lose-link container=b");
        Tally tally = new Tally();
        tally.addVerdicts(24);
        tally.addCheck(3, new Exemptions(world));
        tally.addCheck(3, new Exemptions(world));
        List<String> lines = tally.toString().lines().map(String::strip).toList();
        assertEquals(
                "exceptions applied (checks: 2, pairs: 6, verdicts of why: 24)", lines.getFirst());
        assertTrue(lines.containsAll(List.of("4 container-scan", "0 small-mtu")), tally::toString);
    }
}

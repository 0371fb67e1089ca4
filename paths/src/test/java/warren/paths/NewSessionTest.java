// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.net.PeerState;
import warren.net.PresharedKey;

class NewSessionTest {
    /// @param first the first rule that starts a new session for a device in this state
    @ParameterizedTest
    @CsvSource({
        "true, 300, false, IF_NEEDED",
        "true, 300, true, IF_ESTABLISHED",
        "false, 148, true, IF_BEGUN",
        "false, 148, false, IF_BEGUN",
        "false, 0, false, ALWAYS"
    })
    void eachRuleIncludesTheRulesBeforeIt(
            boolean established, long sent, boolean holdsEndpoints, NewSession first) {
        Instant handshake = established ? Instant.EPOCH.plusSeconds(1) : null;
        PeerState peer =
                new PeerState(
                        SimulatedLink.UNUSED_KEY,
                        PresharedKey.none(),
                        null,
                        handshake,
                        0,
                        sent,
                        0,
                        List.of());

        for (NewSession rule : NewSession.values()) {
            assertEquals(
                    rule.compareTo(first) >= 0, rule.appliesTo(peer, holdsEndpoints), rule.name());
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;

final class LastEndpointsFuzzTest {
    private static final Map<PublicKey, Endpoint> VALID =
            Map.of(new PublicKey(new byte[32]), Endpoint.of(IpAddress.parse("2001:db8::7"), 4000));

    /// Each two bytes of the input replace one byte of a valid file.
    @FuzzTest
    void edited(byte[] edits) {
        byte[] file = LastEndpoints.encode(VALID);
        for (int i = 0; i + 1 < edits.length; i += 2) {
            file[(edits[i] & 0xff) % file.length] = edits[i + 1];
        }
        Map<PublicKey, Endpoint> parsed;
        try {
            parsed = LastEndpoints.parse(file);
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(parsed, LastEndpoints.parse(LastEndpoints.encode(parsed)));
    }

    @Test
    void everySingleEditIsRefusedOrSurvivesSaving() {
        byte[] file = LastEndpoints.encode(VALID);
        assertEquals(VALID, LastEndpoints.parse(file));
        for (int at = 0; at < file.length; at++) {
            for (int value = 0; value < 256; value++) {
                edited(new byte[] {(byte) at, (byte) value});
            }
        }
    }
}

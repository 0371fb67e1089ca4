// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathInfoTest {

    @ParameterizedTest
    @CsvSource({
        "none, NONE,",
        "direct, DIRECT,",
        "vxlan, VXLAN,",
        "websocket, WEBSOCKET,",
        "relayed by direct, RELAYED, direct",
        "'websocket, relayed by c', WEBSOCKET, c"
    })
    void theTextNamesTheKindAndTheRelay(String text, PathInfo.Kind kind, String relay) {
        assertEquals(text, new PathInfo(kind, relay, null).text());
    }
}

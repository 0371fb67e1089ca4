// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyPasswordTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "proxy = http://u:hunter2@h:99999",
                "proxy = socks5://u:hunter2@h",
                "proxy = http://u:hunter2",
                "porxy = u:hunter2@h",
                "HTTPS_PROXY=http://u:a@hunter2@h",
                "http://u:hunter2@h",
                "websocket-url = u:hunter2@h",
                "websocket-url = wss://u:hunter2@h"
            })
    void anErrorOmitsIt(String line) {
        IOException e =
                assertThrows(IOException.class, () -> AgentConfig.parse("f", List.of(line)));
        assertFalse(e.getMessage().contains("hunter2"), e.getMessage());
    }

    @Test
    void itKeepsItsCaseAndIsNotPrinted() throws IOException {
        AgentConfig config =
                AgentConfig.parse("f", List.of("proxy = http://u:Hunter#2@h:1 # comment"));
        assertEquals("http://u:Hunter#2@h:1", config.get(Settings.PROXY).orElse(null));
        assertFalse(config.toString().contains("Hunter"), config::toString);
    }
}

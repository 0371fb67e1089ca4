// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.container.Ports;

class OlderRuleTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    web:5432                | :5432      | 5432
                    backup:22, web:80-90    | :80-90     | 80
                    web:53/udp, web:8080    | :8080      | 8080
                    web/tcp                 | /tcp       | 1
                    web:53/udp, other:53    | :53/udp    |
                    not a rule:             | :80        |
                    """)
    void triesTheFirstTcpPortThatTheNodeAdmits(String rule, String admitted, Integer expected) {
        assertEquals(expected, OlderRule.admittedPort(rule, Ports.parse(admitted)::overlaps));
    }
}

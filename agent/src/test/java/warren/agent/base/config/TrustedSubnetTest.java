// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedSubnetTest {
    @Test
    void acceptsLanSubnets() {
        assertEquals("10.0.0.0/24", SettingParsers.trustedSubnet("10.0.0.0/24").toString());
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    lan, not an IP address: lan
                    10.0.0.0/33, prefix length 33 is not within 0..32
                    10.0.0.1, '10.0.0.1 is one address, not a subnet'
                    10.0.0.1/24, 10.0.0.1/24 has host bits set; the subnet would be 10.0.0.0/24
                    10.0.0.0/8, 10.0.0.0/8 is wider than a /16
                    0.0.0.0/0, 0.0.0.0/0 is wider than a /16
                    fd00::/64, 'fd00::/64 is not IPv4, which VXLAN needs here'
                    """)
    void rejectsOtherSubnetsWithAReason(String text, String reason) {
        var e =
                assertThrows(
                        IllegalArgumentException.class, () -> SettingParsers.trustedSubnet(text));
        assertEquals(reason, e.getMessage());
    }
}

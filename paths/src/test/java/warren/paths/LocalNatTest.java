// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.IpAddress;

class LocalNatTest {
    private static final Endpoint ONE = at(1000);
    private static final Endpoint OTHER = at(2000);

    private static Endpoint at(int port) {
        return Endpoint.of(IpAddress.parse("192.0.2.1"), port);
    }

    @Test
    void picksTheMajorityEndpoint() {
        assertEquals(
                new LocalNat(OTHER, true, true),
                LocalNat.of(List.of(ONE, OTHER, OTHER), false, true));
        assertEquals(new LocalNat(ONE, false, false), LocalNat.of(List.of(ONE, ONE), true, false));
        assertEquals(new LocalNat(ONE, true, true), LocalNat.of(List.of(ONE, OTHER), false, true));
    }

    @Test
    void ignoresASingleContradictedMember() {
        assertNull(LocalNat.of(List.of(ONE), true, true));
        assertNull(LocalNat.of(List.of(), false, true));
    }
}

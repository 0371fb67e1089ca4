// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.linux.tun.TunPipe;

/// The build's training run, which must work without privileges and reach the packet loops.
@Timeout(180)
class WireguardTrainingTest {
    @Test
    void carriesPacketsWithoutAnInterface() throws Exception {
        WireguardTraining.train(1); // throws if nothing arrives, however short the time is
    }

    @Test
    void aPipeIsAnInterfaceThatIsAlwaysUp() throws Exception {
        try (TunPipe pipe = TunPipe.open("train0");
                var tun = pipe.tun()) {
            tun.mtu(1400);
            assertTrue(tun.isUp() && tun.hasHeader() && tun.mtu() == 1400);
            assertFalse(tun.name().isEmpty());
        }
    }
}

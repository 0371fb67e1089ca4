// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.lab.LabException;

class PerfSampleTest {
    @Test
    void parsesKernelAndUserSamples() {
        String kernel = " 500000000 \n\tffffffff8137c572 ip_rcv\n\tffffffff8137c96f do_idle\n\n";
        assertEquals(
                List.of(
                        new PerfSample(0.25, List.of()),
                        new PerfSample(0.5, List.of("ip_rcv", "do_idle"))),
                PerfSample.parse(" 250000000 \n\n" + kernel));
    }

    @Test
    void refusesARecordingWithoutKernelSymbols() {
        assertThrows(
                LabException.class,
                () -> PerfSample.parse(" 500000000 \n\tffffffff8137c572 [unknown]\n\n"));
    }
}

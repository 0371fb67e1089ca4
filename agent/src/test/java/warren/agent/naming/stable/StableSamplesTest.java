// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.StateSamples;
import warren.net.IpAddress;

final class StableSamplesTest {
    @Test
    void theStableAddressesOfTheLastReleaseAreRead() throws IOException {
        byte[] file =
                Files.readAllBytes(
                        StateSamples.path("82335dca/gateway-backup")
                                .resolve("stable-addresses.json"));
        var address =
                IpAddress.parse(StateSamples.status("82335dca/gateway", "/stable").stringValue());

        assertEquals(
                List.of(
                        Map.of(
                                "cache",
                                new StableFile.Rule(
                                        address, List.of(IpAddress.parse("10.100.0.8"))))),
                StableFile.parse(file).stream().map(StableFile.Entry::names).toList());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.WireSamples;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Reads the admission messages that the last release wrote.
final class AdmissionSamplesTest {
    @Test
    void messagesKeepTheirLayout() throws IOException {
        var client = Set.of(new NamedAddress("web", IpAddress.parse("10.100.0.2")));
        var query = new AdmissionMessage.Query(1, IpAddress.parse("10.100.0.3"), client);
        assertLayout("admission-query", query);
        assertLayout("admission-reply", new AdmissionMessage.Reply(2, true));
    }

    private static void assertLayout(String name, AdmissionMessage message) throws IOException {
        byte[] sample = WireSamples.read("82335dca", name);
        assertEquals(message, AdmissionMessage.parse(sample));
        assertArrayEquals(sample, message.encode());
    }
}

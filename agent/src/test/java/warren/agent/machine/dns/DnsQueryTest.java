// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.naming.names.Dns;
import warren.net.IpAddress;

class DnsQueryTest {
    @Test
    void parsesAQueryFromGlibc() {
        DnsQuery query = DnsQuery.parse(Dns.query("Web.Warren.Internal", "AAAA"), false);
        assertEquals("web.warren.internal", query.name());
        assertEquals(DnsQuery.AAAA, query.type());
        assertEquals(1200, query.maxResponse());
    }

    @ParameterizedTest
    @CsvSource({"false, 30, 30, 0", "false, 31, 30, 2", "true, 300, 300, 0"})
    void truncatesOnlyWhatDoesNotFit(boolean tcp, int replicas, int returned, int truncatedBit) {
        byte[] response =
                DnsQuery.of("web", DnsQuery.A, tcp)
                        .respondWithAddresses(Collections.nCopies(replicas, IpAddress.v4(1)));
        assertEquals(returned, DnsHeader.answerCount(response));
        assertEquals(truncatedBit, response[2] & 2);
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "2, 128, a response",
        "2, 40, an update",
        "5, 2, two questions",
        "12, 192, a pointer"
    })
    void rejectsOtherMessages(int offset, int value, String what) {
        byte[] message = Dns.query("web", "A");
        message[offset] = (byte) value;
        assertNull(DnsQuery.parse(message, false), what);
    }

    @Test
    void acceptsNamesUpTo253Characters() {
        String longest = "a.".repeat(126) + "a";
        assertEquals(longest, DnsQuery.parse(Dns.query(longest, "A"), false).name());
        assertNull(DnsQuery.parse(Dns.query(longest + "a", "A"), false));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/// Removing cookies from any query leaves its question and size limit intact.
final class DnsCookieFuzzTest {
    static Stream<byte[]> seeds() {
        return Stream.of(
                        "",
                        "000a0010" + "01".repeat(16),
                        DnsCookieTest.COOKIE,
                        "000c0000" + DnsCookieTest.COOKIE + "000c000100")
                .map(DnsCookieTest::query);
    }

    @MethodSource("seeds")
    @FuzzTest
    void forwardedQuery(byte[] bytes) {
        DnsQuery query = DnsQuery.parse(bytes, false);
        if (query == null) {
            return;
        }
        byte[] forwarded = query.forUpstream(1);
        assertTrue(forwarded.length <= bytes.length);
        DnsQuery parsed = DnsQuery.parse(forwarded, false);
        assertEquals(query.name(), parsed.name());
        assertEquals(query.type(), parsed.type());
        assertEquals(query.maxResponse(), parsed.maxResponse());
        assertArrayEquals(forwarded, parsed.forUpstream(1));
        assertTrue(query.respond(DnsHeader.NOERROR).length <= query.maxResponse());
    }
}

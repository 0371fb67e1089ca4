// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.base.config.Settings.Ipv6Answers;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Any container can send any bytes. A query that parses gets a well-formed response.
final class DnsFuzzTest {
    private static final Zone ZONE =
            new Zone(TestNodes.DESCRIPTOR, Ipv6Answers.AUTO, new Random(1));
    private static final NetworkMap MAP = TestMaps.of(TestNodes.node("self", 1).own());
    private static final NameTable TABLE = new NameTable(MAP);

    static {
        TABLE.update(
                MAP,
                IntStream.range(2, 200)
                        .mapToObj(i -> new NamedAddress("web", IpAddress.parse("10.100.0." + i)))
                        .toList(),
                Map.of());
    }

    static Stream<byte[]> seeds() {
        return Stream.of(
                Dns.query("web", "A"),
                Dns.query("web.warren.internal", "AAAA"),
                Dns.query("2.0.100.10.in-addr.arpa", "PTR"),
                Dns.query("0.".repeat(32) + "ip6.arpa", "PTR"));
    }

    @MethodSource("seeds")
    @FuzzTest
    void dnsQuery(byte[] bytes) {
        DnsQuery query = DnsQuery.parse(bytes, false);
        if (query == null) {
            return;
        }
        byte[] response =
                Objects.requireNonNullElse(
                        ZONE.lookUp(query, TABLE, Scope.HOST), query.respond(DnsHeader.NXDOMAIN));
        assertArrayEquals(Arrays.copyOf(bytes, 2), Arrays.copyOf(response, 2));
        assertNull(DnsQuery.parse(response, false), "a response must not be answered in turn");
        ByteBuffer.wrap(response).putShort((short) 0x1234);
        assertNotEquals("not an answer", Dns.read(response));
        response[2] = 0;
        assertEquals(query.name(), DnsQuery.parse(response, false).name());
    }
}

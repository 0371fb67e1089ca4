// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.naming.names.Dns;

/// A client gets no server cookie through the agent, and one that it already has keeps working.
class DnsCookieTest {
    static final String COOKIE = "000a00080102030405060708";
    private static final String CLIENT_SUBNET = "0008000700011800c00002";
    private static final String PADDING = "000c0000";
    private static final int ID = 0x1234;

    /// @param options the data of the OPT record, in hexadecimal
    static byte[] query(String options) {
        byte[] plain = Dns.query("example.com", "A");
        byte[] data = HexFormat.of().parseHex(options);
        return ByteBuffer.allocate(plain.length + data.length)
                .put(plain, 0, plain.length - 2)
                .putShort((short) data.length)
                .put(data)
                .array();
    }

    private static byte[] forwarded(byte[] query) {
        return DnsQuery.parse(query, false).forUpstream(ID);
    }

    @ParameterizedTest
    @CsvSource({
        "'', ''",
        COOKIE + ", ''",
        COOKIE + COOKIE + ", ''",
        CLIENT_SUBNET + COOKIE + PADDING + ", " + CLIENT_SUBNET + PADDING,
        CLIENT_SUBNET + ", " + CLIENT_SUBNET
    })
    void onlyCookiesAreRemoved(String options, String kept) {
        assertArrayEquals(query(kept), forwarded(query(options)));
    }

    @Test
    void aServerCookieIsForwardedAndEchoed() {
        String learned = "000a0010" + "0102030405060708" + "1112131415161718";
        byte[] query = query(PADDING + learned);
        assertArrayEquals(query, forwarded(query));
        String response =
                HexFormat.of().formatHex(DnsQuery.parse(query, false).respond(DnsHeader.NOERROR));
        assertTrue(response.endsWith("0014" + learned), response);
    }

    @Test
    void aClientCookieAloneIsNotEchoed() {
        assertArrayEquals(
                DnsQuery.parse(query(""), false).respond(DnsHeader.NOERROR),
                DnsQuery.parse(query(COOKIE), false).respond(DnsHeader.NOERROR));
    }

    @Test
    void malformedOptionsAreLeftForTheUpstreamToRefuse() {
        for (String options : List.of(COOKIE + "00", COOKIE + "000c0001", "000affff00")) {
            assertArrayEquals(query(options), forwarded(query(options)));
        }
        byte[] truncated = Arrays.copyOf(query(COOKIE), query(COOKIE).length - 1);
        assertArrayEquals(truncated, forwarded(truncated));
    }

    /// A TSIG record follows the OPT record, and its signature covers it.
    @Test
    void aSignedQueryIsUnchanged() {
        byte[] tsig = HexFormat.of().parseHex("0000fa00ff000000000000");
        byte[] unsigned = query(COOKIE);
        byte[] signed =
                ByteBuffer.allocate(unsigned.length + tsig.length)
                        .put(unsigned)
                        .put(tsig)
                        .putShort(10, (short) 2)
                        .array();
        assertArrayEquals(signed, forwarded(signed));
    }

    private static void forwardTo(SocketAddress server, boolean tcp) {
        var _ =
                new HostUpstream(() -> List.of((InetSocketAddress) server), new Random(1))
                        .forward(DnsQuery.parse(query(COOKIE), tcp));
    }

    @Test
    void theHostsServerGetsNoCookieOverUdp() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            forwardTo(server.getLocalSocketAddress(), false);
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            server.receive(packet);
            server.send(packet);
            assertArrayEquals(
                    query(""),
                    DnsHeader.withId(Arrays.copyOf(packet.getData(), packet.getLength()), ID));
        }
    }

    @Test
    void theHostsServerGetsNoCookieOverTcp() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            forwardTo(server.getLocalSocketAddress(), true);
            try (Socket client = server.accept()) {
                assertArrayEquals(query(""), DnsHeader.withId(DnsExchange.read(client, 512), ID));
            }
        }
    }
}

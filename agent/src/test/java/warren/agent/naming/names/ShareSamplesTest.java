// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.WireSamples;
import warren.agent.machine.container.Readiness;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.Description.Port;
import warren.agent.naming.discovery.DescriptionMessage;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Reads what the last release sent about a shared container.
final class ShareSamplesTest {
    @Test
    void theDescriptionKeepsItsLayout() throws IOException {
        var description =
                new Description(
                        "0123456789abcdef".repeat(4),
                        true,
                        "web",
                        "shop:1",
                        new ShareLabel("traefik,VIRTUAL_"),
                        List.of(new Port(80, "tcp"), new Port(53, "udp"), new Port(9, "sctp")),
                        new TreeMap<>(Map.of("traefik.enable", "true")),
                        List.of("VIRTUAL_HOST=shop.example"),
                        0);
        assertEquals(description, EncodedDescription.of(sample("description")).decode());
        assertArrayEquals(sample("description"), description.encode());
    }

    @Test
    void messagesKeepTheirLayout() throws IOException {
        var request = new DescriptionMessage.Request("0123456789ab", -2, 1024);
        assertEquals(request, DescriptionMessage.parse(sample("description-request")));
        assertArrayEquals(sample("description-request"), request.encode());

        byte[] piece = sample("description-piece");
        assertArrayEquals(
                piece, new DescriptionMessage.Piece(request, 1026, new byte[] {3, 4}).encode());
        assertArrayEquals(piece, DescriptionMessage.parse(piece).encode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"READY", "STARTING", "UNHEALTHY", "PAUSED", "STOPPING"})
    void namesCarryTheStateAndTheHashOfTheDescription(Readiness state) throws IOException {
        IpAddress address = IpAddress.parse("10.100.0.2");
        List<NamedAddress> names =
                Stream.of(new String(sample("names-" + state), US_ASCII).split(" "))
                        .map(name -> new NamedAddress(name, address))
                        .toList();
        assertEquals(state, PublishedContainer.decode(names).get(address).readiness());

        var share = EncodedDescription.of(sample("description")).toShare(state);
        assertEquals(share, ShareMarker.parse(names.getLast().name()));
        assertEquals(names.getLast().name(), ShareMarker.encode(share));
    }

    private static byte[] sample(String name) throws IOException {
        return WireSamples.read("82335dca", name);
    }
}

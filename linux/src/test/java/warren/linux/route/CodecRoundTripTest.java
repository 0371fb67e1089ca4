// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What is written can be read back. Truncated or changed bytes never cause an exception.
class CodecRoundTripTest {
    private static final int ROUNDS = 2000;

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void addressesRoundTrip() {
        for (int i = 0; i < ROUNDS; i++) {
            var address = address(family());
            var remote = random.nextBoolean() ? null : other(address);
            var flags = EnumSet.noneOf(AssignedAddress.Flag.class);
            for (var flag : AssignedAddress.Flag.values()) {
                if (random.nextBoolean()) {
                    flags.add(flag);
                }
            }
            same(
                    new AssignedAddress(
                            natural(),
                            address,
                            random.nextInt(address.bits() + 1),
                            remote,
                            scope(),
                            flags),
                    AddressCodec::encode,
                    AddressCodec::decode);
        }
    }

    @Test
    void routesRoundTrip() {
        for (int i = 0; i < ROUNDS; i++) {
            var destination = prefix(family());
            var types = EnumSet.complementOf(EnumSet.of(Route.Type.OTHER));
            same(
                    new Route(
                            pick(List.copyOf(types)),
                            destination,
                            random.nextBoolean() ? null : address(family()),
                            natural() / 2,
                            random.nextBoolean() ? null : address(Family.of(destination)),
                            random.nextInt(256),
                            scope(),
                            1 + random.nextInt(100_000),
                            random.nextInt(),
                            natural() / 2,
                            random.nextBoolean()),
                    RouteCodec::encode,
                    RouteCodec::decode);
        }
    }

    @Test
    void neighboursRoundTrip() {
        for (int i = 0; i < ROUNDS; i++) {
            var states = EnumSet.complementOf(EnumSet.of(Neighbour.State.OTHER));
            same(
                    new Neighbour(
                            natural(),
                            address(family()),
                            random.nextBoolean() ? null : new MacAddress(random.nextLong() >>> 16),
                            pick(List.copyOf(states))),
                    NeighbourCodec::encode,
                    NeighbourCodec::decode);
        }
    }

    @Test
    void forwardingEntriesRoundTrip() {
        for (int i = 0; i < ROUNDS; i++) {
            same(
                    new FdbEntry(
                            natural(), new MacAddress(random.nextLong() >>> 16), address(family())),
                    FdbCodec::encode,
                    FdbCodec::decode);
        }
    }

    @Test
    void linkSettingsAreReadAsALink() {
        var settings =
                LinkSettings.NONE
                        .withMtu(1420)
                        .withAlias("warren:wéb")
                        .withUp(true)
                        .withAddress(new MacAddress(7));
        var in = PayloadReader.of(LinkCodec.set(7, settings).toByteArray());
        assertEquals(
                new Link(7, "", null, 1420, true, false, new MacAddress(7), "warren:wéb", 0, 0, -1),
                LinkCodec.decode(in));
    }

    // From strace of `ip link add wnl0 type veth peer name wnl1`. But ip neither terminates
    // IFLA_INFO_KIND with a zero nor marks the nested attributes as such.
    @Test
    void vethEncodingMatchesIproute2() {
        var veth =
                new NewLink.Veth(
                        "wnl0", LinkSettings.NONE, new NewLink.Peer("wnl1", null, null, null));
        assertEquals(
                "00000000000000000000000000000000"
                        + "09000300776e6c3000000000"
                        + "34001280"
                        + "090001007665746800000000"
                        + "24000280"
                        + "20000180"
                        + "00000000000000000000000000000000"
                        + "09000300776e6c3100000000",
                HexFormat.of().formatHex(LinkCodec.create(veth).toByteArray()));
    }

    @Test
    void readOnlyValuesAreNeverEncoded() {
        var route = Route.to(IpPrefix.parse("10.0.0.0/8")).type(Route.Type.OTHER).build();
        var address = IpAddress.parse("10.0.0.1");
        var neighbour = new Neighbour(1, address, null, Neighbour.State.OTHER);
        assertThrows(IllegalArgumentException.class, () -> RouteCodec.encode(route));
        assertThrows(IllegalArgumentException.class, () -> NeighbourCodec.encode(neighbour));
    }

    @Test
    void corruptKernelResponsesNeverThrow() throws IOException {
        for (var dump : List.of("links", "addresses", "routes-ipv4", "routes-ipv6", "rules-ipv4")) {
            for (var whole : Dumps.datagrams(dump)) {
                for (int cut = 0; cut < whole.length; cut++) {
                    decodeAll(java.util.Arrays.copyOf(whole, cut));
                }
                for (int i = 0; i < ROUNDS; i++) {
                    byte[] damaged = whole.clone();
                    for (int n = random.nextInt(4); n >= 0; n--) {
                        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                    }
                    decodeAll(damaged);
                }
            }
        }
    }

    private static void decodeAll(byte[] datagram) {
        for (var message : NetlinkMessage.parse(datagram).messages()) {
            var _ = NetworkMonitor.decode(message);
        }
    }

    private <T> void same(
            T value, Function<T, PayloadWriter> encoder, Function<PayloadReader, T> decoder) {
        byte[] bytes = encoder.apply(value).toByteArray();
        assertTrue(bytes.length % 4 == 0, "seed " + seed);
        var in = PayloadReader.of(bytes);
        assertEquals(value, decoder.apply(in), "seed " + seed);
        assertNull(in.malformed());
    }

    private Family family() {
        return random.nextBoolean() ? Family.INET : Family.INET6;
    }

    private IpPrefix prefix(Family family) {
        return new IpPrefix(address(family), random.nextInt(family.bits + 1));
    }

    private IpAddress address(Family family) {
        byte[] bytes = new byte[family.bits / 8];
        random.nextBytes(bytes);
        return IpAddress.of(bytes);
    }

    private IpAddress other(IpAddress than) {
        IpAddress address;
        do {
            address = address(Family.of(than));
        } while (address.equals(than));
        return address;
    }

    private Scope scope() {
        return new Scope(random.nextInt(256));
    }

    private int natural() {
        return 1 + random.nextInt(Integer.MAX_VALUE - 1);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwarderTest {
    private static final int A_INDEX = 0xa1a2a3a4;
    private static final int B_INDEX = 7;

    private final MemorySegment table = MemorySegment.ofArray(new byte[(int) Indices.SIZE]);
    private final List<String> lines = new ArrayList<>(List.of(line(1), line(2), line(3)));
    private Members members = Members.parse(lines, Members.NONE);
    private Member a = members.all.get(0);
    private Member b = members.all.get(1);
    private Member hostile = members.all.get(2);
    private Forwarder forwarder = forwarder(1000);
    private long now = TimeUnit.HOURS.toNanos(1);

    /// A member whose key consists of its number, at an address that ends with it.
    static String line(int number) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) number);
        return Base64.getEncoder().encodeToString(key) + " 192.0.2." + number + ":51820";
    }

    private Forwarder forwarder(int pairMbit) {
        Forwarder made = new Forwarder(new Indices(table), 0);
        made.limit(2 * pairMbit);
        return made;
    }

    private Member receiver(Member sender, byte[] datagram) {
        MemorySegment memory = MemorySegment.ofArray(datagram);
        return forwarder.receiver(members, sender, memory, 0, datagram.length, now);
    }

    private void connect() {
        assertSame(b, receiver(a, Messages.initiation(b, A_INDEX)));
        assertSame(a, receiver(b, Messages.response(B_INDEX, A_INDEX)));
    }

    @Test
    void aHandshakeAndItsDataReachTheOtherSide() {
        connect();
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
        assertSame(a, receiver(b, Messages.data(A_INDEX, 1452)));
        assertSame(b, receiver(a, Messages.cookieReply(B_INDEX)));
        assertSame(a, receiver(b, Messages.cookieReply(A_INDEX)));
        assertSame(b, receiver(a, Messages.data(B_INDEX, 65_507)));
    }

    @Test
    void sessionsSurviveARotationAndHandshakesFindTheNewKeys() {
        connect();
        List<Member> later = Members.parse(List.of(line(8), line(9), line(2)), Members.NONE).all;
        lines.add(new RotatedKeys(b.key, List.of(later.get(0).key, later.get(1).key)).line());
        lines.add(new RotatedKeys(a.key, List.of(a.key, later.get(0).key)).line());
        members = Members.parse(lines, members);

        assertEquals(0, members.skipped);
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
        assertSame(
                b,
                receiver(hostile, Messages.initiation(later.get(0), 1)),
                "a current key beats a next key");
        assertSame(b, receiver(hostile, Messages.initiation(later.get(1), 2)));
        assertNull(receiver(hostile, Messages.initiation(later.get(2), 3)), "the retired key");
    }

    @Test
    void indexIsValidOnlyForItsPeer() {
        connect();
        assertNull(receiver(hostile, Messages.data(A_INDEX, 32)));
        assertNull(receiver(hostile, Messages.data(B_INDEX, 32)));
        assertNull(receiver(hostile, Messages.response(9, A_INDEX)));
        assertNull(receiver(a, Messages.data(A_INDEX, 32)));
        assertNull(receiver(a, Messages.data(B_INDEX + 1, 32)));
        assertEquals(5, forwarder.lost());
    }

    @Test
    void indexInUseCannotBeHijacked() {
        connect();
        assertNull(receiver(hostile, Messages.initiation(b, A_INDEX)));
        assertSame(a, receiver(b, Messages.data(A_INDEX, 32)));
        assertSame(b, receiver(hostile, Messages.initiation(b, 5)));
        assertNull(receiver(b, Messages.response(B_INDEX, 6)));
    }

    @Test
    void aRepeatedHandshakeChangesNothing() {
        connect();
        connect();
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
    }

    @Test
    void initiationForUnknownKeyOrSenderIsDropped() {
        Member stranger = Members.parse(List.of(line(9)), Members.NONE).all.getFirst();
        assertNull(receiver(a, Messages.initiation(stranger, 1)));
        assertNull(receiver(a, Messages.initiation(a, 1)));
        byte[] changed = Messages.initiation(b, 1);
        changed[20] ^= 1;
        assertNull(receiver(a, changed));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 7, 8, 31, 147, 149})
    void nonWireguardDatagramIsDropped(int length) {
        connect();
        assertNull(receiver(a, Arrays.copyOf(Messages.initiation(b, 1), length)));
        assertNull(receiver(a, Arrays.copyOf(Messages.response(1, B_INDEX), length)));
        if (length < 32) {
            assertNull(receiver(a, Messages.data(B_INDEX, length)));
        }
    }

    @Test
    void sessionSurvivesARestartAndExpires() {
        connect();
        forwarder = forwarder(1000);
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
        now += TimeUnit.SECONDS.toNanos(Indices.LIFE_SECONDS + 1);
        assertNull(receiver(a, Messages.data(B_INDEX, 32)));
        assertSame(b, receiver(hostile, Messages.initiation(b, A_INDEX)));
    }

    @Test
    void removedMemberCannotSendOrReceive() {
        connect();
        members = Members.parse(List.of(lines.get(0), lines.get(2)), members);
        assertSame(a, members.withEndpoint(32, 0, 0xc000_0201L, 51820));
        assertNull(members.withEndpoint(32, 0, 0xc000_0202L, 51820));
        assertNull(receiver(a, Messages.data(B_INDEX, 32)));
        assertNull(receiver(a, Messages.initiation(b, 1)));
    }

    @Test
    void aMemberThatMovesKeepsItsSessions() {
        connect();
        lines.set(1, lines.get(1).replace("192.0.2.2:51820", "[2001:db8::2]:1024"));
        members = Members.parse(lines, members);
        Member moved = members.withEndpoint(128, 0x2001_0db8_0000_0000L, 2, 1024);
        assertSame(moved, receiver(a, Messages.data(B_INDEX, 32)));
        assertSame(a, receiver(moved, Messages.data(A_INDEX, 32)));
    }

    @Test
    void pairBandwidthIsLimited() {
        forwarder = forwarder(8); // a million bytes a second
        connect();
        receiver(hostile, Messages.initiation(b, 3));
        long bytes = 0;
        for (int i = 0; i < 10_000; i++) {
            now += TimeUnit.MICROSECONDS.toNanos(200);
            bytes += receiver(a, Messages.data(B_INDEX, 1000)) == null ? 0 : 1000;
        }
        assertTrue(bytes > 1_950_000 && bytes < 2_150_000, bytes + " bytes in two seconds");
        assertSame(hostile, receiver(b, Messages.data(3, 1000)));
    }

    @Test
    void handshakeFloodIsLimitedPerMember() {
        connect();
        int forwarded = 0;
        for (int i = 0; i < 100_000; i++) {
            now += TimeUnit.MICROSECONDS.toNanos(100);
            forwarded += receiver(hostile, Messages.initiation(b, i)) == null ? 0 : 1;
        }
        assertTrue(forwarded > 600 && forwarded < 800, forwarded + " handshakes in ten seconds");
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
        assertSame(b, receiver(a, Messages.initiation(b, -1)));
    }

    @Test
    void arbitraryIndexTableIsSafe() {
        new Random(1).nextBytes((byte[]) table.heapBase().orElseThrow());
        assertNull(receiver(a, Messages.data(B_INDEX, 32)));
        connect();
        assertSame(b, receiver(a, Messages.data(B_INDEX, 32)));
    }
}

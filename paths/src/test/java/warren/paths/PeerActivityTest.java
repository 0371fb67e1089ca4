// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

class PeerActivityTest {

    private static final PublicKey KEY = new PublicKey(new byte[32]);
    private static final Instant START = Instant.parse("2026-12-17T12:00:00Z");

    private final PeerActivity activity = new PeerActivity(ZERO);

    private void look(long second, long handshake, long rx, long tx) {
        look(second, handshake, rx, tx, null);
    }

    private void look(long second, long handshake, long rx, long tx, Endpoint at) {
        Instant last = handshake < 0 ? null : START.plusSeconds(handshake);
        PeerState peer = new PeerState(KEY, PresharedKey.none(), at, last, rx, tx, 25, List.of());
        activity.observe(
                peer,
                at,
                START.plusSeconds(second),
                new PathTime(TimeUnit.SECONDS.toNanos(second)));
    }

    private boolean isSilent(long second) {
        return activity.contact().isSilent(START.plusSeconds(second));
    }

    @Test
    void theContactFollowsEachPartOfThePeersState() {
        PresharedKey none = PresharedKey.none();
        Endpoint at = Endpoint.of(IpAddress.v4(1), 1);
        PublicKey other = new PublicKey(HexFormat.of().parseHex("01".repeat(32)));
        PeerState first = new PeerState(KEY, none, null, null, 0, 0, 0, List.of());
        for (PeerState changed :
                List.of(
                        new PeerState(other, none, null, null, 0, 0, 0, List.of()),
                        new PeerState(KEY, none, at, null, 0, 0, 0, List.of()),
                        new PeerState(KEY, none, null, START, 0, 0, 0, List.of()),
                        new PeerState(KEY, none, null, null, 1, 0, 0, List.of()),
                        new PeerState(KEY, none, null, null, 0, 1, 0, List.of()),
                        new PeerState(KEY, none, null, null, 0, 0, 1, List.of()),
                        new PeerState(
                                KEY,
                                none,
                                null,
                                null,
                                0,
                                0,
                                0,
                                List.of(IpPrefix.of(at.address()))))) {
            activity.observe(first, null, START, ZERO);
            activity.observe(changed, null, START, ZERO);
            assertEquals(changed, activity.contact().state());
        }
    }

    @Test
    void aPeerToWhichNothingWasSentIsIdle() {
        look(0, -1, 0, 0);
        look(3600, -1, 0, 0);
        assertFalse(isSilent(3600));
        assertFalse(activity.contact().isConnected(START));
    }

    @Test
    void silentAfterTwoUnansweredHandshakes() {
        look(0, -1, 0, 0);
        look(1, -1, 0, 148);
        assertFalse(isSilent(5));
        look(6, -1, 0, 296);
        assertTrue(isSilent(7));
        assertEquals(START.plusSeconds(1), activity.contact().unansweredSince());
    }

    @Test
    void silenceStartsAtTheFirstUnansweredPacket() {
        look(0, 0, 500, 500);
        look(5, 0, 600, 600);
        look(10, 0, 600, 1000);
        look(15, 0, 600, 2000);
        assertFalse(isSilent(29));
        assertTrue(isSilent(30));
        look(31, 0, 700, 3000);
        assertFalse(isSilent(100));
    }

    /// Its handshake messages arrive, and a firewall there drops the responses.
    @Test
    void repeatedInitiationsCountAsSilence() {
        for (int second = 0; second <= 40; second += 5) {
            look(second, -1, 148 * second / 5, 92 * second / 5);
            assertEquals(second >= 25, isSilent(second), "at " + second);
        }
        assertEquals(START.plusSeconds(5), activity.contact().silentSince(START.plusSeconds(40)));
        look(45, 44, 2000, 2000);
        assertFalse(isSilent(46));
    }

    /// They are all that an idle session sends: 32 bytes each 25 s, and they get no reply.
    @Test
    void keepalivesExpectNoReply() {
        look(0, 0, 500, 500);
        for (int second = 1; second < 120; second++) {
            look(second, 0, 500, 532 + second / 25 * 32);
            assertFalse(isSilent(second + 60), "at " + second);
        }
    }

    @Test
    void onlyAHandshakeShowsThatAnEndpointWorks() {
        Endpoint direct = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);
        Endpoint relay = Endpoint.of(IpAddress.parse("192.0.2.2"), 51822);
        look(0, 0, 500, 500, direct);
        assertTrue(isConnectedAt(direct, 0));
        assertFalse(isConnectedAt(relay, 0));

        look(3, 0, 648, 900, relay); // the peer's initiation arrives, and the response is lost
        assertFalse(isConnectedAt(relay, 3));
        look(4, -1, 0, 148, relay); // the peer is added again, for a new session
        assertFalse(isConnectedAt(relay, 4));

        look(5, 5, 92, 180, relay);
        assertTrue(isConnectedAt(relay, 5));
        assertFalse(isConnectedAt(direct, 5));
        assertFalse(isConnectedAt(relay, 3600));
    }

    private boolean isConnectedAt(Endpoint at, long second) {
        return activity.contact().isConnectedAt(at, START.plusSeconds(second));
    }

    @Test
    void aRestartedDeviceIsNotSilent() {
        look(0, 0, 500, 5000);
        look(1, 0, 500, 9000);
        look(2, -1, 0, 0);
        assertFalse(isSilent(60));
    }
}

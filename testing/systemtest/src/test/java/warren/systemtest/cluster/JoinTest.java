// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.cluster.join.JoinToken;
import warren.cluster.secret.ClusterSecret;
import warren.control.Status;
import warren.lab.AgentCalls;
import warren.lab.Capture;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Join authentication. An unauthenticated host on the underlay can change nothing.
///
/// All steps use the same two machines, in order: b is refused at first, then joins, and stays.
@Tag("root")
@Scenario
final class JoinTest {
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static String token;

    @BeforeAll
    static void createTwoNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        outsider = lan.machine("stranger", 9);
        a.init();
        b.startAgent();
        token = a.warren("token").orFail().out().strip();
    }

    private static void assertBIsNotAMember() {
        assertEquals(Status.State.UNINITIALISED, b.ask(AgentCalls::status).state());
        assertEquals(List.of(), a.ask(AgentCalls::peers));
        assertFalse(a.log().contains("node_admitted"), a::log);
    }

    @Test
    @Order(1)
    void aWrongSecretGivesOneErrorAndRevealsNothing() {
        JoinToken right = JoinToken.parse(token);
        ClusterSecret wrong = ClusterSecret.random(new SecureRandom());
        String text = new JoinToken(right.cluster(), wrong, right.seeds()).encode();
        var refused = b.warrenReading(text, "join", "-");

        assertEquals(1, refused.exit(), refused::toString);
        assertEquals(1, refused.err().lines().count(), refused::toString);
        assertTrue(refused.err().contains("secret"), refused::toString);
        assertEquals("", refused.out());
        assertBIsNotAMember();
        assertFalse(b.log().contains(a.json("status").at("/node/id").asString()), b::log);
    }

    @Test
    @Order(1)
    void overlappingRoutesAreRefusedBeforeAdmission() {
        b.machine()
                .sh("ip rule add pref 900 lookup 77; ip route add 10.100.7.0/24 dev eth0 table 77");
        var refused = b.warrenReading(token, "join", "-");
        b.machine().sh("ip rule del pref 900; ip route flush table 77");

        assertEquals(1, refused.exit(), refused::toString);
        assertTrue(refused.err().contains("  or:  remove the route"), refused::toString);
        assertTrue(
                refused.err()
                        .contains("overlaps this host's route 10.100.7.0/24 dev eth0 table 77"),
                refused::toString);
        assertBIsNotAMember();
    }

    @Test
    @Order(1)
    void aDamagedTokenIsReported() {
        String damaged = token.substring(0, token.length() - 3) + "xyz";
        var refused = b.warrenReading(damaged, "join", "-");

        assertEquals(1, refused.exit(), refused::toString);
        assertEquals(1, refused.err().lines().count(), refused::toString);
        assertFalse(refused.err().contains(damaged), "an error repeats the token");
        assertBIsNotAMember();
    }

    @Test
    @Order(1)
    void aTokenAsArgumentIsRefused() {
        var refused = b.warren("join", token);
        assertEquals(2, refused.exit(), refused::toString);
        assertFalse(refused.err().contains(token), "an error repeats the token");
        assertBIsNotAMember();
    }

    @Test
    @Order(2)
    void replayedJoinHasNoEffect() throws IOException {
        Capture capture = new Capture(lan, "tcp dst port 51821");
        b.warrenReading(token, "join", "-", "--name", "b").orFail();
        a.awaitAlivePeers(1);
        byte[] sent =
                TcpStream.payloadTo(51821, capture.stop(pcap -> TcpStream.isClosed(51821, pcap)));
        assertTrue(sent.length > 100, "hardly a join: " + sent.length + " bytes");
        String before = namesAndKeys(a);

        byte[] answer = exchange(outsider, sent);
        assertTrue(answer.length < 200, "a replay was answered with " + answer.length + " B");
        assertEquals(before, namesAndKeys(a));
        assertFalse(a.log().contains("Exception"), a::log);
    }

    @Test
    @Order(3)
    void hostileStreamsAndDatagramsChangeNothing() throws IOException {
        a.container("ca", "10.100.0.2");
        b.container("cb", "10.100.0.3");
        a.awaitPing("ca", "10.100.0.3");
        String before = namesAndKeys(a);

        Random random = new Random(20261122);
        for (int i = 0; i < 20; i++) {
            byte[] noise = new byte[1 << random.nextInt(4, 17)];
            random.nextBytes(noise);
            exchange(outsider, noise);
        }
        Files.write(
                outsider.file("/run/datagrams"), HostileDatagrams.lengthPrefixed(random, 20_000));
        outsider.run(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "warren.systemtest.cluster.HostileDatagrams",
                        "10.9.0.1",
                        "51820",
                        "/run/datagrams")
                .orFail();
        assertEquals(before, namesAndKeys(a));
        assertEquals(0, a.inContainer("ca", "ping", "-c3", "-i0.2", "-W60", "10.100.0.3").exit());
        assertFalse(a.log().contains("Exception"), a::log);
    }

    private static String namesAndKeys(WarrenNode node) {
        StringBuilder text = new StringBuilder();
        for (var peer : node.json("peers")) {
            text.append(peer.path("name")).append(peer.path("id")).append(peer.path("publicKey"));
            text.append(peer.path("state")).append(peer.path("endpoint")).append('\n');
        }
        return text.toString();
    }

    /// Sends `bytes` to a's join port, and reads the response until EOF or for two seconds.
    private static byte[] exchange(Machine from, byte[] bytes) throws IOException {
        Path answer = from.file("/run/answer");
        Files.write(from.file("/run/request"), bytes);
        from.run(
                "bash",
                "-c",
                "exec 3<>/dev/tcp/10.9.0.1/51821; cat /run/request >&3 2>/dev/null;"
                        + " timeout 2 cat <&3 >/run/answer 2>/dev/null; true");
        return Files.exists(answer) ? Files.readAllBytes(answer) : new byte[0];
    }
}

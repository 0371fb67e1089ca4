// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares the JSON that other tools rely on character by character, and reads it back.
class JsonTest {
    private static final NodeStatus NODE =
            new NodeStatus(
                    "alpha",
                    "00112233445566778899",
                    "fd00::1",
                    "a2V5",
                    "userspace",
                    List.of("10.100.4.0/26"),
                    List.of("192.0.2.1:51820"),
                    null,
                    List.of(),
                    null);

    private static final PeerStatus PEER =
            new PeerStatus(
                    "beta",
                    "ff112233445566778899",
                    "fd00::2",
                    "a2V5Mg==",
                    "alive",
                    "192.0.2.2:51820",
                    7L,
                    148,
                    240,
                    1420,
                    List.of("10.100.5.0/26", "10.100.0.3/32"),
                    null,
                    List.of(),
                    List.of(),
                    new PathInfo(PathInfo.Kind.DIRECT, null, null),
                    null,
                    false,
                    null);

    @Test
    void nodeStatusMatchesTheContract() {
        Status status =
                new Status(
                        Status.State.JOINED,
                        "f6c3227a70",
                        "10.100.0.0/16",
                        NODE,
                        List.of(new ContainerStatus("c1", "10.100.0.2")),
                        new SecretStatus(
                                2,
                                3,
                                List.of(new SecretStatus.Waiting("b", "00", true)),
                                List.of(new NodeRef("x", "01"))),
                        new PeerCount(9, 7, 1),
                        List.of("b"),
                        List.of(),
                        null,
                        List.of(Diagnosis.of("code", "a problem")));
        assertEquals(
                "{\"state\":\"joined\",\"cluster\":\"f6c3227a70\",\"network\":\"10.100.0.0/16\","
                        + "\"node\":{\"name\":\"alpha\",\"id\":\"00112233445566778899\","
                        + "\"address\":\"fd00::1\",\"publicKey\":\"a2V5\","
                        + "\"tunnel\":\"userspace\",\"blocks\":[\"10.100.4.0/26\"],"
                        + "\"endpoints\":[\"192.0.2.1:51820\"],"
                        + "\"version\":null,\"capabilities\":[],\"worker\":null},"
                        + "\"containers\":[{\"name\":\"c1\",\"address\":\"10.100.0.2\"}],"
                        + "\"problems\":[\"a problem\"],"
                        + "\"secret\":{\"epoch\":2,\"alive\":3,\"ready\":2,"
                        + "\"waiting\":[{\"name\":\"b\",\"id\":\"00\",\"alive\":true}],"
                        + "\"evicted\":[{\"name\":\"x\",\"id\":\"01\"}],\"schedule\":null},"
                        + "\"peers\":{\"total\":9,\"connected\":7,\"idle\":1},"
                        + "\"unencrypted\":[\"b\"],"
                        + "\"peerVersions\":[],\"key\":null,"
                        + "\"findings\":[{\"code\":\"code\",\"cause\":\"a problem\","
                        + "\"remedy\":\"\",\"command\":null,\"node\":null}],"
                        + "\"diagnoses\":[{\"code\":\"code\",\"summary\":\"a problem\","
                        + "\"evidence\":[],\"remedies\":[],\"node\":null}]}",
                status.jsonText());
    }

    @Test
    void peersMatchTheContract() {
        assertEquals(
                "[{\"name\":\"beta\",\"id\":\"ff112233445566778899\",\"address\":\"fd00::2\","
                        + "\"publicKey\":\"a2V5Mg==\",\"state\":\"alive\",\"path\":\"direct\","
                        + "\"endpoint\":\"192.0.2.2:51820\",\"lastHandshakeSeconds\":7,"
                        + "\"rxBytes\":148,\"txBytes\":240,\"mtu\":1420,"
                        + "\"blocks\":[\"10.100.5.0/26\",\"10.100.0.3/32\"],"
                        + "\"version\":null,\"capabilities\":[],\"problems\":[],"
                        + "\"pathInfo\":{\"kind\":\"direct\",\"relay\":null,\"peerRole\":null},"
                        + "\"ephemeral\":false,\"forgetAfterSeconds\":null,"
                        + "\"acceptsWebSocket\":false,\"worker\":null}]",
                Message.jsonText(List.of(PEER)));
    }

    @Test
    void attachmentMatchesTheContract() {
        assertEquals(
                "{\"name\":\"c1\",\"address\":\"10.100.0.3\",\"gateway\":\"169.254.1.1\","
                        + "\"mtu\":1420}",
                new Attachment("c1", "10.100.0.3", "169.254.1.1", 1420).jsonText());
    }

    @Test
    void diagnosticMessagesKeepTheirFormat() {
        assertEquals(
                "{\"ask\":\"side\",\"node\":\"0011\",\"target\":null,\"by\":\"22\"}",
                new MemberQuestion(MemberQuestion.Ask.SIDE, "0011", null, "22").jsonText());
    }

    @Test
    void everyResponseRoundTrips() throws MalformedJsonException {
        Status joined =
                new Status(
                        Status.State.JOINED,
                        "c",
                        "n",
                        NODE,
                        List.of(new ContainerStatus("c1", "10.100.0.2")),
                        null,
                        null,
                        List.of(),
                        List.of(),
                        null,
                        List.of());
        assertEquals(joined, Message.read(Status.class, joined.json()));
        PeerCount peers = new PeerCount(9, 7, 1);
        Status counted =
                new Status(
                        Status.State.JOINED,
                        "c",
                        "n",
                        NODE,
                        List.of(),
                        null,
                        peers,
                        List.of("b"),
                        List.of(),
                        null,
                        List.of());
        assertEquals(counted, Message.read(Status.class, counted.json()));
        Status idle = Status.withoutNode(Status.State.UNINITIALISED, List.of());
        assertEquals(idle, Message.read(Status.class, idle.json()));
        assertEquals(
                List.of(PEER), Message.readList(PeerStatus.class, Message.json(List.of(PEER))));
        Membership membership = new Membership("c", "n", "alpha", "00", "fd00::1");
        assertEquals(membership, Message.read(Membership.class, membership.json()));
        Attachment attachment = new Attachment("c1", "10.0.0.1", "169.254.1.1", 1280);
        assertEquals(attachment, Message.read(Attachment.class, attachment.json()));
        Trust trust = new Trust(List.of("10.0.0.0/24"), List.of("b"));
        assertEquals(trust, Message.read(Trust.class, trust.json()));
        assertEquals(new Token("t"), Message.read(Token.class, new Token("t").json()));
        assertEquals(
                ErrorResponse.of(RefusedException.of("e", "h")),
                Message.read(
                        ErrorResponse.class,
                        ErrorResponse.of(RefusedException.of("e", "h")).json()));
    }

    @Test
    void everyRequestRoundTrips() throws MalformedJsonException {
        InitRequest init = new InitRequest("alpha", null, List.of("host:1"), false);
        assertEquals(init, Message.read(InitRequest.class, init.json()));
        JoinRequest join = new JoinRequest("warren1.x", null, List.of(), false, null, null);
        assertEquals(join, Message.read(JoinRequest.class, join.json()));
        AttachRequest attach = new AttachRequest("c1", "/run/netns/c1", "10.100.0.3", null);
        assertEquals(attach, Message.read(AttachRequest.class, attach.json()));
        AttachRequest named = new AttachRequest("c1", "/run/netns/c1", null, "eth1");
        assertEquals(named, Message.read(AttachRequest.class, named.json()));
        DetachRequest detach = new DetachRequest("c1");
        assertEquals(detach, Message.read(DetachRequest.class, detach.json()));
        TrustRequest trust = new TrustRequest("10.0.0.0/24", true);
        assertEquals(trust, Message.read(TrustRequest.class, trust.json()));
    }

    @Test
    void uncontactedPeerHasNullsNotZeros() throws MalformedJsonException {
        PeerStatus unheard =
                new PeerStatus(
                        "n",
                        "i",
                        "a",
                        "k",
                        "suspect",
                        null,
                        null,
                        0,
                        0,
                        1420,
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        new PathInfo(PathInfo.Kind.NONE, null, null),
                        null,
                        false,
                        null);
        PeerStatus back =
                Message.readList(PeerStatus.class, Message.json(List.of(unheard))).getFirst();
        assertNull(back.endpoint());
        assertNull(back.lastHandshakeSeconds());
    }

    @Test
    void secretsAreNotInTheTextForms() {
        assertFalse(new Token("secret").toString().contains("secret"));
        assertFalse(
                new JoinRequest("secret", "n", List.of(), false, null, null)
                        .toString()
                        .contains("secret"));
    }

    @Test
    void noControlCodeOfAnotherNodeReachesATerminal() {
        String line = RefusedException.of("not JSON: x\u001bc", "\u202e").getMessage();
        assertEquals("not JSON: x?c; ?", line);
    }

    @Test
    void wrongTypesAreNamed() {
        assertMalformed("{\"name\":5}", "field name is not a string");
        assertMalformed("{\"endpoints\":\"x\"}", "field endpoints is not an array");
        assertMalformed("{\"endpoints\":[1]}", "field endpoints must contain only strings");
        assertMalformed("[]", "not a JSON object");
        MalformedJsonException missing =
                assertThrows(
                        MalformedJsonException.class,
                        () -> Message.read(DetachRequest.class, bytes("{}")));
        assertEquals("field name is missing", missing.getMessage());
    }

    @Test
    void invalidJsonIsRefusedWithoutAStackOfCauses() {
        for (String text : List.of("", "{", "{\"name\":", "nonsense", "\u0000")) {
            assertThrows(
                    MalformedJsonException.class,
                    () -> Message.read(InitRequest.class, bytes(text)));
        }
    }

    @Test
    void deepNestingDoesNotOverflowTheStack() {
        byte[] deep = bytes("[".repeat(200_000));
        assertThrows(MalformedJsonException.class, () -> Message.read(InitRequest.class, deep));
    }

    private static void assertMalformed(String json, String message) {
        MalformedJsonException e =
                assertThrows(
                        MalformedJsonException.class,
                        () -> Message.read(InitRequest.class, bytes(json)));
        assertEquals(message, e.getMessage());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

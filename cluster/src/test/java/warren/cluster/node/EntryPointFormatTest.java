// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;

/// An entry point's URL in records and invitations.
final class EntryPointFormatTest {
    private static final WebSocketUrl LONGEST =
            WebSocketUrl.parse("wss://a.example/" + "p".repeat(144) + "#" + "ab".repeat(32));
    private static final PublicKey KEY = new PublicKey(new byte[32]);

    private final Identity identity = Identity.generate(new Random(1));
    private final ClusterId cluster = ClusterId.random(new Random(2));

    private NodeRecord sign(List<HostPort> endpoints) {
        var content = new NodeContent(1, 1, "a", KEY, endpoints, 51821, List.of(), List.of(1));
        return NodeRecord.signWithOptionalFields(content, KEY, LONGEST, null, identity, cluster);
    }

    @Test
    void encodesEntryPointUrlAsLastField() {
        byte[] bytes = sign(List.of()).toBytes();
        String field = "\32\0\341" + LONGEST;
        assertEquals(
                bytes.length - 64 - field.length(), new String(bytes, ISO_8859_1).indexOf(field));
        assertEquals(LONGEST, ((NodeRecord) NodeRecord.parse(bytes)).entryPoint());
    }

    @Test
    void anUnknownSyntaxLeavesTheRecordValid() {
        String bytes = new String(sign(List.of()).toBytes(), ISO_8859_1).replace("wss:", "h3s:");
        assertNull(((NodeRecord) NodeRecord.parse(bytes.getBytes(ISO_8859_1))).entryPoint());
    }

    @Test
    void aFullRecordKeepsItsNextKeyInstead() {
        HostPort name = new HostPort("n".repeat(200), 1);
        NodeRecord record = sign(List.of(name, name, name));
        assertNull(record.entryPoint());
        assertNotNull(record.wireguardKeys().next());
    }

    @Test
    void anInvitationCarriesItUnderItsOwnPrefix() {
        List<HostPort> seeds = List.of(new HostPort("192.0.2.1", 51821));
        String text =
                Invitation.issue(cluster, identity, new InvitationId(1), seeds)
                        .withEntryPoint(LONGEST)
                        .encode();
        assertTrue(text.startsWith("warren3."));
        assertEquals(LONGEST, Invitation.parse(text).entryPoint());
        assertEquals(seeds, Invitation.parse(text).seeds());
        assertThrows(
                IllegalArgumentException.class,
                () -> Invitation.parse(text.replace("warren3.", "warren2.")));
    }
}

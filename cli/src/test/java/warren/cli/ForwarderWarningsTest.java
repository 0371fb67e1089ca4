// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.MatrixRow;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.SecretStatus;

final class ForwarderWarningsTest {
    private enum OtherNode {
        MEMBER,
        CLIENT,
        SILENT
    }

    @TempDir Path directory;
    private FakeAgent agent;

    @BeforeEach
    void startAgent() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
    }

    @AfterEach
    void stopAgent() {
        agent.close();
    }

    /// This node, `client`, evicts its entry point. Only the `reporter` reports the path between
    /// them.
    @ParameterizedTest
    @CsvSource({
        "client, entry, false, direct, false, true",
        "client, entry, true, direct, false, true",
        "entry, client, false, direct, false, true",
        "entry, client, false, websocket, true, true",
        "entry, client, false, websocket, false, false"
    })
    void anEvictionWarnsOfClientsWithoutAnotherEntryPoint(
            String reporter,
            String other,
            boolean down,
            String sparePath,
            boolean spareDown,
            boolean warns) {
        answerEvictionAs("client");
        agent.answer(
                "/v1/peers",
                200,
                List.of(peer("entry", "websocket", true), peer("spare", sparePath, true))
                        .toString());
        agent.answer(
                "/v1/matrix",
                200,
                List.of(
                                row(reporter, other, "websocket", down),
                                row("spare", "client", sparePath, spareDown))
                        .toString());
        String warnings = evict("entry");
        assertEquals(warns, warnings.contains("no other entry point: client\n"), warnings);
    }

    /// This node has no path to `client`, so only the entry points know of its connections.
    @ParameterizedTest
    @CsvSource({
        "entry, NONE, NONE, , true",
        "entry, NONE, NONE, CLIENT, false",
        "entry, NONE, WEBSOCKET, CLIENT, false",
        "entry, WEBSOCKET, NONE, CLIENT, true",
        "entry, WEBSOCKET, WEBSOCKET, ENTRY_POINT, true",
        "spare, NONE, WEBSOCKET, ENTRY_POINT, false"
    })
    void anEvictionWarnsOfDisconnectedClients(
            String evicted,
            PathInfo.Kind entryPath,
            PathInfo.Kind sparePath,
            PathInfo.Role roleAtSpare,
            boolean warns) {
        answerEvictionAs("member");
        agent.answer(
                "/v1/peers",
                200,
                List.of(
                                peer("entry", "direct", true),
                                peer("spare", "direct", true),
                                peer("client", "none", false))
                        .toString());
        agent.answer(
                "/v1/matrix",
                200,
                List.of(
                                rowWithClient("entry", entryPath, PathInfo.Role.CLIENT),
                                rowWithClient("spare", sparePath, roleAtSpare))
                        .toString());
        String warnings = evict(evicted);
        assertEquals(warns, warnings.contains("no other entry point"), warnings);
        assertEquals(warns, warnings.contains(": client\n"), warnings);
    }

    @Test
    void evictingAnOrdinaryNodeAsksNoMemberForItsPaths() {
        answerEvictionAs("member");
        agent.answer(
                "/v1/peers",
                200,
                List.of(peer("entry", "direct", true), peer("client", "none", false)).toString());
        evict("client");
        assertEquals(
                List.of(),
                agent.requests().stream().filter(it -> it.contains("/v1/matrix")).toList());
    }

    /// This node, `client`, reports its paths to `entry` and to `other`.
    @ParameterizedTest
    @CsvSource({
        // The client has moved to a network that allows UDP.
        "NONE, DIRECT, , MEMBER, false",
        "NONE, VXLAN, , MEMBER, false",
        // The client still uses its entry point.
        "WEBSOCKET, DIRECT, , MEMBER, true",
        // The relay may be the entry point itself.
        "NONE, RELAYED, , MEMBER, true",
        // The other node is in the same office, and depends on the same entry point.
        "NONE, DIRECT, , CLIENT, true",
        "NONE, DIRECT, , SILENT, true",
        // The other node is an entry point that is dead too.
        "NONE, NONE, ENTRY_POINT, SILENT, true",
        "NONE, NONE, , MEMBER, true"
    })
    void aClientIsNamedUnlessItReachesTheClusterAnotherWay(
            PathInfo.Kind entryPath,
            PathInfo.Kind path,
            PathInfo.Role role,
            OtherNode other,
            boolean warns) {
        answerEvictionAs("client");
        agent.answer(
                "/v1/peers",
                200,
                List.of(peer("entry", "none", true), peer("other", "none", false)).toString());
        MatrixRow.Cell toEntry = cell("entry", entryPath, PathInfo.Role.ENTRY_POINT);
        String ownRow = row("client", toEntry, cell("other", path, role));
        List<String> rows =
                switch (other) {
                    case MEMBER ->
                            List.of(ownRow, row("other", cell("entry", PathInfo.Kind.NONE, null)));
                    case CLIENT -> List.of(ownRow, row("other", toEntry));
                    case SILENT -> List.of(ownRow);
                };
        agent.answer("/v1/matrix", 200, rows.toString());
        String warnings = evict("entry");
        assertEquals(warns, warnings.contains("no other entry point: client"), warnings);
    }

    /// A node whose agent is stopped counts as dead, but its tunnel still carries traffic.
    @ParameterizedTest
    @CsvSource({
        "alive, true, NONE, true",
        "dead, false, NONE, true",
        "dead, true, WEBSOCKET, true",
        "dead, true, NONE, false"
    })
    void anEvictionIgnoresEphemeralClientsThatHaveVanished(
            String state, boolean ephemeral, PathInfo.Kind path, boolean warns) {
        answerEvictionAs("member");
        String client = peer("client", state, "none", ephemeral ? (Long) 60L : null, false);
        agent.answer("/v1/peers", 200, List.of(peer("entry", "direct", true), client).toString());
        agent.answer(
                "/v1/matrix",
                200,
                List.of(rowWithClient("entry", path, PathInfo.Role.CLIENT)).toString());
        String warnings = evict("entry");
        assertEquals(warns, warnings.contains("no other entry point: client\n"), warnings);
    }

    @ParameterizedTest
    @CsvSource({"direct, false, false", "direct, true, true", "relayed by hub, false, true"})
    void anEvictionWarnsOfTheOnlyRelay(String sparePath, boolean down, boolean warns) {
        answerEvictionAs("member");
        agent.answer(
                "/v1/peers",
                200,
                List.of(
                                peer("hub", "direct", false),
                                peer("spare", "direct", false),
                                peer("far", "relayed by hub", false))
                        .toString());
        agent.answer("/v1/matrix", 200, List.of(row("spare", "far", sparePath, down)).toString());
        assertEquals(warns, evict("hub").contains("no other relay: far\n"));
        assertFalse(evict("spare").contains("relay"));
    }

    /// Evicts a node, and returns the command's standard error.
    private String evict(String node) {
        var err = new ByteArrayOutputStream();
        Console console =
                FakeAgent.console(
                        directory.resolve("agent.sock"), OutputStream.nullOutputStream(), err);
        assertEquals(0, Commands.run(console, "evict", node, "--yes"));
        return err.toString(StandardCharsets.UTF_8);
    }

    private void answerEvictionAs(String name) {
        var self =
                new NodeStatus(name, name, "", "", "", List.of(), List.of(), null, List.of(), null);
        agent.answer("/v1/status", 200, "{\"state\":\"joined\",\"node\":" + self.jsonText() + "}");
        agent.answer("/v1/evict", 200, "{\"name\":\"entry\",\"id\":\"entry\"}");
        agent.answer(
                "/v1/secret",
                200,
                new SecretStatus(2, 2, 2, List.of(), List.of(), null).jsonText());
    }

    private static String rowWithClient(String entryPoint, PathInfo.Kind kind, PathInfo.Role role) {
        return row(entryPoint, cell("client", kind, role));
    }

    private static MatrixRow.Cell cell(String to, PathInfo.Kind kind, PathInfo.Role role) {
        var path = new PathInfo(kind, null, role);
        return new MatrixRow.Cell(to, false, null, path);
    }

    private static String peer(String name, String path, boolean acceptsWebSocket) {
        return peer(name, "alive", path, null, acceptsWebSocket);
    }

    private static String peer(
            String name, String state, String path, Long forgetAfter, boolean acceptsWebSocket) {
        return new PeerStatus(
                        name,
                        name,
                        "",
                        "",
                        state,
                        "127.64.0.1:293",
                        null,
                        0,
                        0,
                        1280,
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        path(path, name),
                        forgetAfter,
                        acceptsWebSocket,
                        null)
                .jsonText();
    }

    /// @param text as `warren peers` shows the path
    private static PathInfo path(String text, String peer) {
        if (text.equals("relayed by hub")) {
            return new PathInfo(PathInfo.Kind.RELAYED, "hub", null);
        }
        var kind = PathInfo.Kind.valueOf(text.toUpperCase(Locale.ROOT));
        var role = peer.equals("client") ? PathInfo.Role.CLIENT : PathInfo.Role.ENTRY_POINT;
        return new PathInfo(kind, null, kind == PathInfo.Kind.WEBSOCKET ? role : null);
    }

    private static String row(String from, MatrixRow.Cell... cells) {
        return new MatrixRow(from, List.of(cells), List.of()).jsonText();
    }

    private static String row(String from, String to, String path, boolean down) {
        return new MatrixRow(
                        from,
                        List.of(new MatrixRow.Cell(to, down, null, path(path, to))),
                        List.of())
                .jsonText();
    }
}

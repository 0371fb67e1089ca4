// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.AgentConfig;
import warren.agent.node.Agents.Agent;
import warren.cluster.join.Invitation;
import warren.cluster.node.FastCurves;
import warren.control.CheckLine;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.WebSocketUrl;
import warren.websocket.ProcessSettings;
import warren.websocket.SelfSigned;
import warren.websocket.ServerCertificate;

/// An entry point's settings, certificate, record and invitations.
@ExtendWith(FastCurves.class)
class EntryPointTest {
    @AutoClose private Agents agents;
    private Path directory;
    private Agent entry;
    private Agent member;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path temporary) throws IOException {
        directory = temporary;
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        entry = agents.init("entry");
        member = agents.join("member", entry);
    }

    private void configure(String settings) throws IOException {
        entry.configure(settings);
        agents.pass(Duration.ofSeconds(5));
    }

    private static String invitation(Agent issuer) throws IOException {
        return issuer.daemon()
                .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                .invitation();
    }

    /// As the other member has learned it.
    private WebSocketUrl advertised() throws IOException {
        return member.daemon()
                .running()
                .components()
                .gossip
                .view()
                .members()
                .getFirst()
                .record()
                .entryPoint();
    }

    private Path runtime(Agent agent) {
        return AgentConfig.standard()
                .under(directory.resolve(agent.name() + ".host"))
                .runDirectory()
                .resolve("websocket");
    }

    private String servedFingerprint() throws IOException {
        return ServerCertificate.parse(ProcessSettings.load(runtime(entry)).server().pem())
                .fingerprint();
    }

    private String problems() {
        return entry.status().problems().toString();
    }

    @Test
    void onlyAnEntryPointPublishesAUrlAndRunsTheProcess() throws IOException {
        assertFalse(Files.exists(runtime(entry)));
        configure("websocket = 8443\n");

        WebSocketUrl url = advertised();
        assertEquals(
                "wss://" + entry.host().address() + ":8443#" + servedFingerprint(), url.toString());
        assertEquals(url, Invitation.parse(invitation(entry)).entryPoint());
        assertTrue(invitation(member).startsWith("warren2."));
        assertFalse(ProcessSettings.load(runtime(entry)).server().allowsPlain());
        assertFalse(Files.exists(runtime(member)));
        assertTrue(member.daemon().call(Routes.PEERS).getFirst().acceptsWebSocket());
        assertFalse(entry.daemon().call(Routes.PEERS).getFirst().acceptsWebSocket());

        ProcessSettings before = ProcessSettings.load(runtime(entry));
        entry.restart();
        assertEquals(url, entry.saved().own().entryPoint());
        agents.pass(Duration.ofSeconds(5));
        assertEquals(before, ProcessSettings.load(runtime(entry)));

        configure("websocket = off\n");
        assertNull(advertised());
        assertFalse(Files.exists(runtime(entry).resolve(ProcessSettings.FILE)));
    }

    @Test
    void aCutOffNodeNamesTheMissingSettingOrTheUnreachableEntryPoint() throws IOException {
        agents.divide();
        agents.pass(Duration.ofSeconds(40));
        String without = member.status().problems().toString();
        assertTrue(without.contains("set `websocket = 443`"), without);

        agents.unite();
        configure("websocket = 443\n");
        agents.pass(Duration.ofSeconds(60));
        agents.divide();
        agents.pass(Duration.ofSeconds(40));
        String with = member.status().problems().toString();
        assertTrue(with.contains("cannot connect to the entry point entry (wss://"), with);
        assertEquals(1, member.status().problems().size(), with);
        assertFalse(with.contains("set `websocket = 443`"), with);
        assertFalse(Files.exists(runtime(member)));
    }

    @Test
    void leavingRemovesTheCertificateAndStopsTheProcess() throws IOException {
        configure("websocket = 443\n");
        entry.leave(new LeaveRequest(true));
        assertFalse(Files.exists(entry.file("websocket.pem")));
        assertFalse(Files.exists(runtime(entry).resolve(ProcessSettings.FILE)));
    }

    @Test
    void aGeneratedCertificateNamesTheConfiguredHost() throws IOException {
        configure("websocket = 443\n");
        configure("websocket = 443\nwebsocket-url = https://a.example/w\n");
        assertEquals("wss://a.example/w#" + servedFingerprint(), advertised().toString());
        ProcessSettings.Server server = ProcessSettings.load(runtime(entry)).server();
        assertEquals(List.of("a.example"), ServerCertificate.parse(server.pem()).hosts());
        assertTrue(server.allowsPlain());
    }

    @Test
    void aRenewalAppliesAndAFailedOneKeepsTheCertificate() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("own.pem"), SelfSigned.generate(List.of("a.example")));
        configure("websocket = 443\nwebsocket-certificate = " + file + "\n");
        String first = advertised().fingerprint();

        Files.writeString(file, "half written");
        agents.pass(Duration.ofSeconds(15));
        assertTrue(problems().contains(file + ": no PEM certificate"), problems());
        entry.restart();
        agents.pass(Duration.ofSeconds(5));
        assertEquals(
                List.of(first, first), List.of(servedFingerprint(), advertised().fingerprint()));

        Files.writeString(file, SelfSigned.generate(List.of("a.example")));
        agents.pass(Duration.ofSeconds(15));
        assertNotEquals(first, servedFingerprint());
        assertEquals(servedFingerprint(), advertised().fingerprint());
        assertEquals("[]", problems());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    websocket = 127.0.0.1:8080 | needs `websocket-url`
                    websocket = 172.17.0.1:8080 | needs `websocket-url`
                    websocket-url = wss://a.example | `websocket` is not set
                    websocket = 443; relay = off | with `relay = off`
                    websocket = 443; websocket-key = /k.pem | needs `websocket-certificate`
                    websocket = 443; websocket-certificate = /none.pem | /none.pem is missing
                    """)
    void statusNamesAMisconfiguration(String settings, String words) throws IOException {
        configure(settings.replace("; ", "\n"));
        assertTrue(problems().contains(words), problems());
    }

    @Test
    void aUrlGivenToJoinIsSavedAndFollowsTheRecordsFingerprint() throws IOException {
        configure("websocket = 443\nwebsocket-url = wss://internal.example\n");
        String via = "wss://" + entry.host().address() + ":8443";
        member.join(new JoinRequest(invitation(entry), null, List.of(), false, via, null));
        assertEquals(
                entry.saved().own().id() + " " + via + "\n",
                Files.readString(member.file("entry-points")));

        var invalid =
                new JoinRequest(
                        invitation(entry), null, List.of(), false, "ws://plain.example", null);
        RefusedException refused = assertThrows(RefusedException.class, () -> member.join(invalid));
        assertTrue(refused.getMessage().contains("invalid --via"), refused.getMessage());
    }

    @ParameterizedTest
    @CsvSource({"'', GOOD", "websocket-url = wss://a.example, UNKNOWN"})
    void doctorDialsTheNodesOwnUrl(String setting, CheckLine.State state) throws IOException {
        configure("websocket = 443\n" + setting);
        assertEquals(state, doctorsEntryPointStep().state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doctorWaitsForASlowConnectionDuringItsOtherTests(boolean peerResponds) throws IOException {
        configure("websocket = 443");
        agents.network().connect((from, to) -> peerResponds || from.equals(to));
        entry.host().delayNextWebSocketDial(Duration.ofSeconds(9));
        long startNanos = entry.host().nanoTime();

        assertEquals(CheckLine.State.GOOD, doctorsEntryPointStep().state());
        assertEquals(9, secondsSince(startNanos));
    }

    /// Released clients wait 20 s for the report, including the time to test silent peers.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doctorReportsInTimeIfItsConnectionHangs(boolean peerResponds) throws IOException {
        configure("websocket = 443");
        agents.network().connect((from, to) -> peerResponds || from.equals(to));
        agents.pass(Duration.ofMinutes(1));
        entry.host().delayNextWebSocketDial(Duration.ofMinutes(1));
        long startNanos = entry.host().nanoTime();

        CheckLine step = doctorsEntryPointStep();

        assertEquals(17, secondsSince(startNanos));
        assertEquals(CheckLine.State.UNKNOWN, step.state());
        assertTrue(step.text().contains("is still connecting"), step.text());
    }

    private long secondsSince(long startNanos) {
        return Duration.ofNanos(entry.host().nanoTime() - startNanos).toSeconds();
    }

    private CheckLine doctorsEntryPointStep() throws IOException {
        List<CheckLine> steps =
                entry.daemon().call(Routes.DOCTOR).steps().stream()
                        .filter(it -> it.about().equals("entry point"))
                        .toList();
        assertEquals(1, steps.size(), steps.toString());
        return steps.getFirst();
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.StateProblemSamples;
import warren.agent.diagnostics.doctor.DoctorSamples;
import warren.agent.diagnostics.status.StatusSamples;
import warren.agent.diagnostics.why.WhySamples;
import warren.agent.engine.cni.CniSamples;
import warren.agent.engine.docker.DockerSamples;
import warren.agent.machine.configcheck.SettingSamples;
import warren.agent.machine.container.ContainerSamples;
import warren.agent.machine.device.DeviceProblemSamples;
import warren.agent.machine.firewall.FirewallSamples;
import warren.agent.machine.kernel.KernelSamples;
import warren.agent.machine.metrics.MetricsSamples;
import warren.agent.machine.process.ProcessSamples;
import warren.agent.machine.tunnel.TunnelSamples;
import warren.agent.membership.invitation.InvitationSamples;
import warren.agent.membership.join.MemberSamples;
import warren.agent.membership.key.KeyRotationSamples;
import warren.agent.membership.member.GossipSamples;
import warren.agent.membership.peer.RelaySamples;
import warren.agent.membership.websocket.WebSocketProblemSamples;
import warren.agent.naming.access.AccessSamples;
import warren.agent.naming.discovery.DiscoverySamples;
import warren.agent.naming.holder.HolderSamples;
import warren.agent.naming.names.DnsCheckSamples;
import warren.agent.naming.stable.StableSamples;
import warren.agent.node.DaemonSamples;
import warren.agent.node.NodeStartSamples;
import warren.agent.node.rules.NetworkRuleSamples;
import warren.agent.node.setup.JoinSamples;
import warren.agent.reconcile.ReconcileSamples;
import warren.agent.reconcile.expose.ExposeSamples;
import warren.agent.reconcile.gateway.DeviceCheckSamples;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.control.ReportText;

/// Checks how problems read. After changing a text, run this test with `-Dwarren.update=true`, and
/// review the changes to the snapshot.
class ProblemTextTest {
    private static final Path SNAPSHOT = Path.of("src/test/resources/problems.txt");
    private static final int COLUMNS = 80;
    private static final String SENTENCE_BREAK = "[.!?;] ";

    private final List<Diagnosis> samples =
            Stream.of(
                            AccessSamples.all(),
                            CniSamples.all(),
                            ContainerSamples.all(),
                            DeviceCheckSamples.all(),
                            DeviceProblemSamples.all(),
                            DiscoverySamples.all(),
                            DnsCheckSamples.all(),
                            DockerSamples.all(),
                            DoctorSamples.all(),
                            ExposeSamples.all(),
                            FirewallSamples.all(),
                            GossipSamples.all(),
                            HolderSamples.all(),
                            InvitationSamples.all(),
                            JoinSamples.all(),
                            DaemonSamples.all(),
                            KernelSamples.all(),
                            KeyRotationSamples.all(),
                            MemberSamples.all(),
                            MetricsSamples.all(),
                            NetworkRuleSamples.all(),
                            NodeStartSamples.all(),
                            ProcessSamples.all(),
                            ReconcileSamples.all(),
                            RelaySamples.all(),
                            SettingSamples.all(),
                            StableSamples.all(),
                            StateProblemSamples.all(),
                            StatusSamples.all(),
                            TunnelSamples.all(),
                            WebSocketProblemSamples.all(),
                            WhySamples.all())
                    .flatMap(List::stream)
                    .sorted(Comparator.comparing(Diagnosis::code))
                    .toList();

    @Test
    void theTextMatchesTheSnapshot() throws IOException {
        String text =
                samples.stream().map(ProblemTextTest::print).collect(Collectors.joining("\n"));
        if (Boolean.getBoolean("warren.update")) {
            Files.writeString(SNAPSHOT, text);
        }
        assertIterableEquals(
                Files.readAllLines(SNAPSHOT),
                text.lines().toList(),
                "-Dwarren.update=true rewrites the snapshot");
    }

    @Test
    void everyCodeHasASample() {
        assertNone(Stream.of(ProblemCode.values()).filter(code -> !code.isIn(samples)));
    }

    @Test
    void onlyCommandsExceedTheWidth() {
        assertNone(
                samples.stream()
                        .flatMap(ProblemTextTest::linesWithoutCommands)
                        .filter(line -> line.length() > COLUMNS));
    }

    @Test
    void aSummaryIsOneShortSentence() {
        assertNone(
                samples.stream().map(Diagnosis::summary).filter(text -> !isOneShortSentence(text)));
    }

    @Test
    void noRemedyHasASemicolon() {
        assertNone(
                samples.stream()
                        .flatMap(ProblemTextTest::remedies)
                        .filter(text -> text.contains(";")));
    }

    @Test
    void aProblemHasOneToThreeRemedies() {
        assertNone(
                samples.stream().filter(it -> it.remedies().isEmpty() || it.remedies().size() > 3));
    }

    @Test
    void noSentenceRepeatsWithinAProblem() {
        for (Diagnosis problem : samples) {
            List<String> all = sentences(problem).toList();
            assertEquals(all.stream().distinct().toList(), all, problem.code());
        }
    }

    private static void assertNone(Stream<?> offenders) {
        assertEquals(List.of(), offenders.toList());
    }

    private static boolean isOneShortSentence(String text) {
        return !text.isBlank()
                && text.length() <= COLUMNS
                && !text.contains(";")
                && (text + " ").split(SENTENCE_BREAK, -1).length == 1;
    }

    private static Stream<String> remedies(Diagnosis problem) {
        return problem.remedies().stream().map(Remedy::text);
    }

    private static Stream<String> sentences(Diagnosis problem) {
        return Stream.of(
                        Stream.of(problem.summary()),
                        problem.evidence().stream(),
                        remedies(problem))
                .flatMap(texts -> texts)
                .flatMap(text -> Stream.of(text.toLowerCase(Locale.ROOT).split(SENTENCE_BREAK)));
    }

    private static Stream<String> linesWithoutCommands(Diagnosis problem) {
        List<String> commands = problem.remedies().stream().map(Remedy::command).toList();
        return print(problem).lines().filter(line -> !commands.contains(line.strip()));
    }

    private static String print(Diagnosis problem) {
        var bytes = new ByteArrayOutputStream();
        new ReportText(new PrintStream(bytes, true, StandardCharsets.UTF_8), COLUMNS)
                .print(problem);
        return bytes.toString(StandardCharsets.UTF_8);
    }
}

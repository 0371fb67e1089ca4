// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.control.Explanation;
import warren.control.PeerStatus;
import warren.lab.AgentCalls;
import warren.lab.LabException;
import warren.lab.WarrenNode;

/// Saves what is needed to understand a failure, while the machines still exist.
record Evidence(Path directory) {
    private static final String KERNEL_STATE =
            "ip -brief address; ip route; ss -tuanp; ps -e -o pid,stat,time,comm; timeout 5 wg show; nft list ruleset";

    void write(String name, String text) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void collect(Testbed testbed, World world) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            testbed.sites().forEach(site -> threads.execute(() -> collect(testbed, world, site)));
        }
    }

    private void collect(Testbed testbed, World world, Site site) {
        String name = site.machine().name();
        WarrenNode node = site.node();
        write(
                name + ".log",
                node.log()
                        + site.machine().run("sh", "-c", "tail -v -n 200 /run/warren/*/log").out());
        write(name + ".kernel", site.machine().run("sh", "-c", KERNEL_STATE).out());
        if (!world.agentRuns(name)) {
            return;
        }
        StringBuilder text = new StringBuilder();
        text.append(section("status", () -> node.ask(AgentCalls::status).jsonText()));
        text.append(
                section(
                        "peers",
                        () ->
                                lines(
                                        node.ask(AgentCalls::peers).stream()
                                                .map(PeerStatus::jsonText))));
        text.append(section("doctor", () -> format(node.ask(AgentCalls::doctor))));
        Set<List<Object>> kinds = new HashSet<>();
        world.pairs().stream()
                .flatMap(pair -> Stream.of(pair, pair.reversed()))
                .filter(flow -> flow.from().node().equals(name) && new Policy(world).allows(flow))
                .filter(flow -> kinds.add(List.of(flow.to().node(), flow.to().isDevice())))
                .forEach(
                        flow ->
                                text.append(
                                        section(
                                                "why " + flow,
                                                () ->
                                                        format(
                                                                new AgentReports(testbed)
                                                                        .why(flow)))));
        write(name + ".reports", text.toString());
    }

    private static String section(String title, Supplier<String> body) {
        try {
            return "== " + title + "\n" + body.get() + "\n\n";
        } catch (LabException e) {
            return "== " + title + "\n" + e.getCause() + "\n\n";
        }
    }

    private static String format(Explanation explanation) {
        return String.join(
                "\n",
                explanation.verdict(),
                lines(
                        explanation.steps().stream()
                                .map(
                                        it ->
                                                "  %-7s %-6s %-10s %s"
                                                        .formatted(
                                                                it.state(),
                                                                it.node(),
                                                                it.about(),
                                                                it.text()))),
                lines(
                        explanation.findings().stream()
                                .map(it -> "  " + it.code() + ": " + it.line())));
    }

    private static String lines(Stream<String> lines) {
        return lines.collect(Collectors.joining("\n"));
    }
}

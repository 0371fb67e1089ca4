// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Runs every block of `docs/tutorial.md` where its first line says, and compares the output.
@Tag("root")
@Tag("docker")
@Tag("long")
final class TutorialTest {
    private static final Pattern BLOCK =
            Pattern.compile("(?s)```sh\n# On (.*?)\n(.*?)```\n(?:\n```text\n(.*?)```)?");

    /// Keeps a host's variables from one block to the next, as the reader's shell does.
    private static final String SHELL =
            """
            cd /run; exec 2>&1; touch variables; . ./variables
            trap 'echo "name=${name:-}" >/run/variables' EXIT
            """;

    /// @param output null if the tutorial shows none
    private record Step(String place, String script, String output) {}

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "host-a", 1);
    private final WarrenNode b = Dist.node(lan, "host-b", 2);
    private final Docker onA = new Docker(a.machine());
    private final Docker onB = new Docker(b.machine());
    private final Laptop laptop = new Laptop(lan.machine("laptop", 3));
    private String invitation = "";

    @Test
    void everyStepPrintsWhatTheTutorialShows() throws IOException {
        String page = Manual.read(Manual.ROOT.resolve("docs/tutorial.md"));
        List<Step> steps =
                BLOCK.matcher(page)
                        .results()
                        .map(it -> new Step(it.group(1), it.group(2), it.group(3)))
                        .toList();
        assertEquals(Manual.shellBlocks(page).size(), steps.size(), "blocks that name a place");
        lan.gateway("gateway", 9);
        prepare(a, onA);
        prepare(b, onB);
        laptop.machine().export("no_proxy", "*");

        for (Step step : steps) {
            machines(step.place()).forEach(machine -> follow(step, machine));
        }
        a.awaitHealthy();
        assertEquals("", onA.docker("ps", "-aq").out() + onB.docker("ps", "-aq").out());
    }

    private static void prepare(WarrenNode node, Docker docker) {
        node.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
        QuickStart.prepare(node, docker);
        StandInImages.busybox(docker);
    }

    private List<Machine> machines(String place) {
        return switch (place) {
            case "host-a" -> List.of(a.machine());
            case "host-b" -> List.of(b.machine());
            case "both hosts" -> List.of(a.machine(), b.machine());
            case "the laptop" -> List.of(laptop.machine());
            default -> throw new AssertionError("unknown place: " + place);
        };
    }

    private void follow(Step step, Machine machine) {
        if (step.script().equals("warren containers\n")) { // "after a few seconds"
            Await.until(
                    "the list is complete",
                    Await.TIMEOUT,
                    () -> normalise(run(step, machine)).equals(normalise(step.output())),
                    () -> run(step, machine));
        }
        String output = run(step, machine);
        if (step.output() != null) {
            assertEquals(normalise(step.output()), normalise(output), step.script() + output);
        }
        // What the tutorial asks the reader to do by hand.
        if (step.script().contains("warren invite")) {
            invitation = Manual.find("(?m)^(warren2\\..*)", output).getFirst();
        } else if (step.script().contains("warren device add")) {
            laptop.up(machine.sh("cat /run/warren.conf"));
        }
    }

    private String run(Step step, Machine machine) {
        String output =
                machine.runWithInput(invitation, "bash", "-ec", SHELL + step.script())
                        .orFail()
                        .out();
        // While both replicas run, either may answer.
        boolean either =
                step.script().contains("http://web.warren.internal")
                        && "hello from web-a\n".equals(step.output());
        return either ? output.replace("web-b", "web-a") : output;
    }

    /// Replaces what differs between runs: IDs, addresses, times and the widths of columns.
    private static String normalise(String output) {
        return output.replaceAll("warren2\\.\\S+", "INVITATION")
                .replaceAll("\\bfd\\p{XDigit}{2}:[\\p{XDigit}:]+", "IPV6")
                .replaceAll("\\b\\p{XDigit}{8,}\\b", "ID")
                .replaceAll("10\\.100\\.\\d+\\.\\d++(?!/)", "ADDRESS")
                .replaceAll("[0-9.]+ m?s\n", "TIME\n")
                .replaceAll("until \\S+", "until TIME")
                .replaceAll("\\d of 5 .*", "PINGS")
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .collect(Collectors.joining("\n"));
    }
}

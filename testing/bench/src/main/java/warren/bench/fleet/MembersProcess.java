// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import warren.bench.fleet.members.FleetView;
import warren.bench.fleet.members.MembersMain;
import warren.control.Message;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.ProcessCost;

/// Starts and controls [MembersMain]. The process exits with its machine.
final class MembersProcess {
    private final Process process;

    MembersProcess(Machine machine, int count) {
        List<String> line =
                machine.on(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:+UseSerialGC",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:-UsePerfData", // or it warns if another namespace uses its PID
                        // With full inlining, C2 would take one of the cores for half a minute.
                        "-XX:MaxInlineLevel=3",
                        "-XX:FreqInlineSize=60",
                        "-XX:+AlwaysPreTouch", // or page faults would count towards the join
                        "-Xms" + (64 + count) + "m",
                        "-Xmx" + (256 + 2 * count) + "m",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MembersMain.class.getName(),
                        Integer.toString(count));
        try {
            process =
                    new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException e) {
            throw new LabException("starting the simulated members: " + e.getMessage(), e);
        }
    }

    /// Waits until the members have started.
    String token() {
        return ask("token");
    }

    FleetView view() {
        try {
            return Message.read(FleetView.class, ask("view").getBytes(UTF_8));
        } catch (IOException e) {
            throw new LabException("the members' view: " + e.getMessage(), e);
        }
    }

    /// Switches off random members, and returns the names of the others.
    Set<String> vanish(int count) {
        return Set.of(ask("vanish " + count).split(" ", -1));
    }

    double cpuSeconds() {
        return ProcessCost.cpuSeconds(process.children().findFirst().orElseThrow().pid());
    }

    private String ask(String command) {
        try {
            process.outputWriter(UTF_8).append(command).append('\n').flush();
            String answer = process.inputReader(UTF_8).readLine();
            if (answer == null) {
                throw new LabException("the simulated members have exited");
            }
            return answer;
        } catch (IOException e) {
            throw new LabException("asking the simulated members: " + e.getMessage(), e);
        }
    }
}

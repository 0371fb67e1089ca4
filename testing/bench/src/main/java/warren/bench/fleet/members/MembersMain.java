// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import warren.tunnel.cipher.NativeCurves;

/// Runs the simulated members in the current network namespace, until standard input ends. Each
/// line of input is a command, and gets one line of output.
///
/// | Command        | Output                                              |
/// |----------------|-----------------------------------------------------|
/// | `token`        | A join token                                        |
/// | `view`         | A [FleetView] as JSON                               |
/// | `vanish COUNT` | The names of the members that are still running     |
public final class MembersMain {
    private MembersMain() {}

    /// @param arguments the number of members
    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> {
                    System.err.println("the simulated members failed in " + thread.getName());
                    failure.printStackTrace(System.err);
                    System.exit(1);
                });
        NativeCurves.install();
        Fleet fleet = new Fleet(new EventLoop());
        fleet.populate(Integer.parseInt(arguments[0]));
        Thread.ofPlatform().name("commands").start(() -> serve(fleet));
        fleet.loop.run();
    }

    private static void serve(Fleet fleet) {
        try (var in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            in.lines().forEach(it -> System.out.println(fleet.loop.call(() -> run(fleet, it))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        System.exit(0);
    }

    private static String run(Fleet fleet, String command) {
        String[] words = command.split(" ", -1);
        return switch (words[0]) {
            case "token" -> fleet.token();
            case "view" -> new String(fleet.view().json(), UTF_8);
            case "vanish" -> {
                fleet.vanish(Integer.parseInt(words[1]));
                yield String.join(
                        " ", fleet.running().stream().map(it -> it.gossip().own().name()).toList());
            }
            default -> throw new IllegalArgumentException("no such command: " + command);
        };
    }
}

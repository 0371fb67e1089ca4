// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Machine;

/// A machine with tunnels on it. Its programs' logs and input files are in its `/run`.
final class TestNode implements AutoCloseable {
    final Machine machine;

    TestNode() {
        this(new Machine("tunnel"));
    }

    /// @param machine closed together with this node
    TestNode(Machine machine) {
        this.machine = machine;
    }

    /// Runs a command, which must succeed, and returns its output.
    String run(String words) {
        return run(words.split(" "));
    }

    String run(String... command) {
        return machine.run(command).orFail().out();
    }

    /// Runs a command, which may fail.
    Command.Result attempt(String... command) {
        return machine.run(command);
    }

    boolean succeeds(String... command) {
        return machine.succeeds(command);
    }

    /// Starts a command whose output goes to the node's file `log`.
    Process start(String log, String... command) {
        return machine.start(machine.file("/run/" + log), command).nsenter();
    }

    /// Starts our tunnel in the foreground and waits until its socket answers; logs to `NAME.log`.
    ///
    /// @param variables added to its environment, as `NAME=VALUE`
    Process startTunnel(String name, String... variables) {
        // If the tests run in the background, SIGINT is ignored, and child processes inherit that.
        List<String> words =
                new ArrayList<>(List.of("env", "--default-signal=INT", "LOG_LEVEL=debug"));
        words.addAll(List.of(variables));
        words.addAll(List.of(warren("-f", name)));
        return answering(name, words.toArray(String[]::new));
    }

    /// Starts `wireguard-go` in the foreground and waits until its socket answers.
    Process startWireguardGo(String name) {
        return answering(name, "env", "LOG_LEVEL=debug", "wireguard-go", "-f", name);
    }

    private Process answering(String name, String... command) {
        Process process = start(name + ".log", command);
        Await.until(
                name + " answers",
                () -> {
                    assertTrue(process.isAlive(), () -> name + " ended: " + log(name + ".log"));
                    return succeeds("wg", "show", name, "dump");
                });
        return process;
    }

    /// The command line that starts our tunnel with these arguments.
    static String[] warren(String... args) {
        return java(TunnelMain.class, args);
    }

    /// The command line that starts a main class of the tests.
    static String[] java(Class<?> main, String... args) {
        List<String> words = new ArrayList<>();
        words.add(ProcessHandle.current().info().command().orElse("java"));
        words.addAll(TunnelJvm.FLAGS);
        words.add("-XX:TieredStopAtLevel=1");
        words.add("--enable-native-access=ALL-UNNAMED");
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        words.addAll(List.of(args));
        return words.toArray(String[]::new);
    }

    /// Writes a file on the node and returns its path there.
    Path file(String name, String content) {
        Path file = Path.of("/run", name);
        machine.write(file.toString(), content);
        return file;
    }

    String log(String name) {
        return machine.sh("cat /run/" + name);
    }

    boolean hasLink(String name) {
        return succeeds("ip", "link", "show", "dev", name);
    }

    boolean hasSocket(String name) {
        return succeeds("test", "-e", "/run/wireguard/" + name + ".sock");
    }

    @Override
    public void close() {
        machine.close();
    }
}

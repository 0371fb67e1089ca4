// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.control.AgentClient;
import warren.control.Routes;

/// One node: a network namespace, a mount namespace with the private directories, and the agent in
/// them. Confined to the demo's thread.
///
/// A shell keeps the namespaces alive. It is PID 1 of a PID namespace and exits when its stdin is
/// closed. So all of a node's processes stop with the demo, even if the demo is killed.
final class DemoNode {
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(2);
    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private final String name;
    private final Netns netns;
    private final String underlayAddress;
    private final Path launcher;
    private final Path log;
    private @Nullable Process agent;
    private long holderPid;

    DemoNode(String name, Netns netns, String underlayAddress, Path launcher, Path directory) {
        this.name = name;
        this.netns = netns;
        this.underlayAddress = underlayAddress;
        this.launcher = launcher;
        this.log = directory.resolve(name + ".log");
    }

    String name() {
        return name;
    }

    Netns netns() {
        return netns;
    }

    String underlayAddress() {
        return underlayAddress;
    }

    /// The process that keeps the node's namespaces alive.
    long pid() {
        return holderPid;
    }

    /// Creates the node's namespaces.
    ///
    /// @param directories the node's private directories
    void boot(List<Path> directories, Cleanup cleanup) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder("set -e\nmount -t proc proc /proc\n");
        for (Path directory : directories) {
            script.append("mount -t tmpfs -o mode=0700 warren-demo ")
                    .append(directory)
                    .append('\n');
        }
        for (Path directory : PrivateDirectories.ALL) {
            script.append("mkdir -p -m 0700 ").append(directory).append('\n');
        }
        script.append("echo ready\nread -r _ || exit 0\n");
        List<String> unshare =
                netns.inside(
                        "unshare",
                        "--mount",
                        "--propagation",
                        "slave",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "bash",
                        "-c",
                        script.toString());
        Process started = new ProcessBuilder(unshare).redirectErrorStream(true).start();
        cleanup.later(() -> stop(started));
        BufferedReader output = started.inputReader(StandardCharsets.UTF_8);
        String line = output.readLine();
        if (!"ready".equals(line)) {
            throw new DemoException(name + ": cannot create its namespaces: " + line);
        }
        holderPid =
                started.children()
                        .findFirst()
                        .orElseThrow(
                                () -> new DemoException(name + ": its first process has exited"))
                        .pid();
    }

    /// Starts the agent.
    void launchAgent() throws IOException {
        agent = Tool.start(inside(launcher.toString(), "agent"), log);
    }

    /// Waits until the agent answers.
    void awaitAgent() throws IOException, InterruptedException {
        Process started = Objects.requireNonNull(agent);
        Await.until(
                "the agent of " + name + " to respond",
                START_LIMIT,
                () -> {
                    if (!started.isAlive()) {
                        throw new DemoException("it exited with code " + started.exitValue());
                    }
                    return agent().call(Routes.STATUS) != null;
                });
    }

    /// The agent's API, reached through the node's mount namespace.
    AgentClient agent() {
        return new AgentClient(Path.of("/proc/" + holderPid + "/root" + AgentClient.SOCKET));
    }

    /// Runs `warren …` on the node, as an operator would.
    String warren(String stdin, String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addFirst(launcher.toString());
        Tool.Output output = Tool.output(inside(all.toArray(String[]::new)), stdin, COMMAND_LIMIT);
        if (!output.succeeded()) {
            String why = output.err().strip().replaceFirst("^warren: ", "");
            throw new DemoException(name + ": warren " + words[0] + ": " + why);
        }
        return output.out();
    }

    /// The command line that runs a program on the node.
    List<String> inside(String... words) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "-t",
                                String.valueOf(holderPid),
                                "-m",
                                "-n",
                                "-p",
                                "--"));
        all.addAll(List.of(words));
        return all;
    }

    /// The last lines of the agent's log, for troubleshooting.
    List<String> logTail(int lines) {
        try {
            List<String> all = Files.readAllLines(log);
            return all.subList(Math.max(0, all.size() - lines), all.size());
        } catch (IOException _) {
            return List.of();
        }
    }

    private void stop(Process started) throws IOException, InterruptedException {
        Process daemon = agent;
        if (daemon != null) {
            daemon.destroy();
            daemon.waitFor(5, TimeUnit.SECONDS);
        }
        started.getOutputStream().close();
        if (!started.waitFor(5, TimeUnit.SECONDS)) {
            started.destroyForcibly().waitFor();
        }
    }
}

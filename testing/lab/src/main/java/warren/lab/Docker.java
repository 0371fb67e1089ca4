// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A machine's own Docker daemon. Its files and cgroups disappear with the machine.
///
/// It is the newest Docker that Debian has, or 20.10 with `-Dwarren.docker=20.10`. `docker` and
/// `docker compose` are on the machine's `PATH`.
public final class Docker {
    private final Machine machine;
    private @Nullable Running daemon;
    private boolean hasEmptyImage;
    private List<String> wrapper = List.of();

    public Docker(Machine machine) {
        this.machine = machine;
        // dockerd writes here regardless of its options.
        machine.sh("mkdir -p /etc/docker; mount -t tmpfs docker /etc/docker");
        String programs =
                Fixtures.path("docker-programs", System.getProperty("warren.docker", "newest"));
        machine.prependToPath(programs);
        machine.export("DOCKER_CONFIG", "/etc/docker/client");
        machine.sh("mkdir -p $DOCKER_CONFIG/cli-plugins");
        machine.sh("ln -s '%s/docker-compose' $DOCKER_CONFIG/cli-plugins".formatted(programs));
    }

    /// From its next start on, no other program sees the daemon's mounts, as with the Docker snap.
    public void usePrivateMounts() {
        wrapper = List.of("unshare", "--mount", "--propagation=private");
    }

    /// Starts the daemon and waits until it responds.
    ///
    /// @param options of `dockerd`
    public void start(String... options) {
        List<String> line = new ArrayList<>(wrapper);
        line.addAll(
                List.of(
                        "dockerd",
                        "--data-root=/run/docker/data",
                        "--exec-root=/run/docker",
                        "--storage-driver=vfs",
                        "--userland-proxy=false",
                        "--cgroup-parent=" + machine.cgroupParent("docker")));
        line.addAll(List.of(options));
        int logged = daemon == null ? 0 : daemon.output().length();
        Running dockerd =
                machine.start(machine.file("/run/docker.log"), line.toArray(String[]::new));
        daemon = dockerd;
        // The log first: starting clients in a loop costs more than starting the daemon.
        dockerd.await(
                "it answers",
                Duration.ofMinutes(1),
                () ->
                        dockerd.output().indexOf("API listen on", logged) >= 0
                                && docker("version").exit() == 0);
    }

    public void suspendDuring(Runnable work) {
        Objects.requireNonNull(daemon).suspendDuring(work);
    }

    public void stop() {
        Objects.requireNonNull(daemon).signal("TERM");
    }

    /// Simulates a crash; the containers keep running.
    public void kill() {
        Objects.requireNonNull(daemon).signal("KILL");
        // These PIDs are soon reused, and the next start would wait for them to exit.
        machine.sh("rm -f /run/docker.pid /run/docker/containerd/containerd.pid");
    }

    public Command.Result docker(String... arguments) {
        List<String> line = new ArrayList<>(List.of("docker"));
        line.addAll(List.of(arguments));
        return machine.run(line.toArray(String[]::new));
    }

    /// Runs a program of this machine in a container whose image has only an empty `/tmp`.
    ///
    /// @param options options of `docker run`
    public void run(String name, List<String> options, String... command) {
        List<String> detached = new ArrayList<>(List.of("--detach", "--name", name));
        detached.addAll(options);
        runAttached(detached, command).orFail();
    }

    /// Like [#run], but returns the program's result.
    public Command.Result runAttached(List<String> options, String... command) {
        importEmptyImage();
        List<String> line = new ArrayList<>(List.of("run"));
        line.addAll(options);
        for (String folder : List.of("/bin", "/lib", "/lib64", "/usr")) {
            line.addAll(List.of("--volume", folder + ":" + folder + ":ro"));
        }
        line.add("empty");
        line.addAll(List.of(command));
        return docker(line.toArray(String[]::new));
    }

    private synchronized void importEmptyImage() {
        if (!hasEmptyImage) {
            machine.sh("tar -c -C / --no-recursion tmp | docker import - empty");
            hasEmptyImage = true;
        }
    }

    public Machine machine() {
        return machine;
    }

    /// @param template a Go template, such as `{{.State.Pid}}`
    public String inspect(String container, String template) {
        return docker("container", "inspect", "--format", template, container)
                .orFail()
                .out()
                .strip();
    }

    /// The container's IPv4 address on a network.
    public String address(String container, String network) {
        return inspect(
                container,
                "{{(index .NetworkSettings.Networks `%s`).IPAddress}}".formatted(network));
    }

    /// The container's network namespace, which a thread of this JVM can enter.
    public Path namespace(String container) {
        return machine.file("/proc/" + inspect(container, "{{.State.Pid}}") + "/ns/net");
    }

    /// Runs a script in a container with `sh -ec`. It must succeed.
    ///
    /// @return its output, stripped
    public String sh(String container, String script) {
        return exec(container, "sh", "-ec", script).orFail().out().strip();
    }

    public Command.Result exec(String name, String... command) {
        List<String> line = new ArrayList<>(List.of("exec", name));
        line.addAll(List.of(command));
        return docker(line.toArray(String[]::new));
    }
}

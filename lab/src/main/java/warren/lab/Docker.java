// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A machine's own Docker daemon. Its files disappear with the machine. Its control groups belong
/// to the host, and [#close] removes them.
///
/// It is the newest Docker that Debian has, or 20.10 with `-Dwarren.docker=20.10`. `docker` and
/// `docker compose` are on the machine's `PATH`.
public final class Docker implements AutoCloseable {
    private final Machine machine;
    private final String group;
    private @Nullable Running daemon;

    public Docker(Machine machine) {
        this.machine = machine;
        this.group = ControlGroups.name("docker", machine);
        // dockerd writes here regardless of its options.
        machine.sh("mkdir -p /etc/docker; mount -t tmpfs docker /etc/docker");
        String programs =
                Fixtures.path("docker-programs", System.getProperty("warren.docker", "newest"));
        machine.prependToPath(programs);
        machine.export("DOCKER_CONFIG", "/etc/docker/client");
        machine.sh("mkdir -p $DOCKER_CONFIG/cli-plugins");
        machine.sh("ln -s '%s/docker-compose' $DOCKER_CONFIG/cli-plugins".formatted(programs));
    }

    /// Starts it and awaits its answer.
    ///
    /// @param options of `dockerd`
    public void start(String... options) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "dockerd",
                                "--data-root=/run/docker/data",
                                "--exec-root=/run/docker",
                                "--storage-driver=vfs",
                                "--userland-proxy=false",
                                "--cgroup-parent=/" + group));
        line.addAll(List.of(options));
        Running dockerd =
                machine.start(machine.file("/run/docker.log"), line.toArray(String[]::new));
        daemon = dockerd;
        dockerd.await("it answers", Duration.ofMinutes(1), () -> docker("version").exit() == 0);
        // A control group of its own, as systemd gives it.
        machine.sh(
                """
                all=/sys/fs/cgroup/unified; [ -e $all ] || all=/sys/fs/cgroup
                mkdir -p $all/%1$s-daemon; cat /run/docker.pid >$all/%1$s-daemon/cgroup.procs
                """
                        .formatted(group));
    }

    public void suspendDuring(Runnable work) {
        Objects.requireNonNull(daemon).suspendDuring(work);
    }

    public void stop() {
        Objects.requireNonNull(daemon).signal("TERM");
    }

    /// Ends it as a crash does; its containers go on.
    public void kill() {
        Objects.requireNonNull(daemon).signal("KILL");
        // The machine gives these process ids to others soon, and a start would wait for them.
        machine.sh("rm -f /run/docker.pid /run/docker/containerd/containerd.pid");
    }

    public Command.Result docker(String... arguments) {
        List<String> line = new ArrayList<>(List.of("docker"));
        line.addAll(List.of(arguments));
        return machine.run(line.toArray(String[]::new));
    }

    /// Runs a program of this machine in a container with an image of an empty `/tmp`.
    ///
    /// @param options options of `docker run`
    public void run(String name, List<String> options, String... command) {
        machine.sh(
                "docker image inspect empty >/dev/null 2>&1"
                        + " || tar -c -C / --no-recursion tmp | docker import - empty");
        List<String> line = new ArrayList<>(List.of("run", "--detach", "--name", name));
        line.addAll(options);
        for (String folder : List.of("/bin", "/lib", "/lib64", "/usr")) {
            line.addAll(List.of("--volume", folder + ":" + folder + ":ro"));
        }
        line.add("empty");
        line.addAll(List.of(command));
        docker(line.toArray(String[]::new)).orFail();
    }

    public Command.Result exec(String name, String... command) {
        List<String> line = new ArrayList<>(List.of("exec", name));
        line.addAll(List.of(command));
        return docker(line.toArray(String[]::new));
    }

    /// Also closes the machine, since a control group can be removed only after its processes have
    /// ended.
    @Override
    public void close() {
        machine.close();
        ControlGroups.remove(group);
    }
}

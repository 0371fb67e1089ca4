// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A machine's own containerd, used by `ctr`. It and its files disappear with the machine.
public final class Containerd {
    private static final String CONFIGURATION =
            """
            version = 2
            disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
            """;

    /// Not the default, where a Docker on the same machine would find it and use it.
    private static final String ADDRESS = "--address=/run/containerd/lab.sock";

    private final Machine machine;
    private final Running daemon;

    /// Starts the daemon and waits until it responds.
    public Containerd(Machine machine) {
        this.machine = machine;
        CniPlugins.own(machine);
        machine.sh("mkdir -p /run/rootfs/tmp");
        machine.write("/run/containerd.toml", CONFIGURATION);
        daemon =
                machine.start(
                        machine.file("/run/containerd.log"),
                        "containerd",
                        "--config=/run/containerd.toml",
                        ADDRESS,
                        "--root=/run/containerd/root");
        daemon.await(
                "it answers",
                Duration.ofMinutes(1),
                () ->
                        daemon.output().contains("successfully booted")
                                && ctr("version").exit() == 0);
    }

    /// Simulates a crash; the containers keep running.
    public void kill() {
        daemon.signal("KILL");
    }

    public Command.Result ctr(String... arguments) {
        List<String> line = new ArrayList<>(List.of("ctr", ADDRESS));
        line.addAll(List.of(arguments));
        return machine.run(line.toArray(String[]::new));
    }

    /// Starts a program of this machine in a container with a CNI network, and waits until it runs.
    /// `ctr` detaches the network when the program exits.
    public Running run(String name, String... command) {
        List<String> line =
                new ArrayList<>(List.of("ctr", ADDRESS, "run", "--cni", "--rm", "--null-io"));
        line.addAll(List.of("--cgroup", machine.cgroupParent("containerd") + "/" + name));
        for (String folder : List.of("/bin", "/lib", "/lib64", "/usr")) {
            line.addAll(
                    List.of(
                            "--mount",
                            "type=bind,src=%1$s,dst=%1$s,options=rbind:ro".formatted(folder)));
        }
        line.addAll(List.of("--rootfs", "/run/rootfs", name));
        line.addAll(List.of(command));
        Running running =
                machine.start(machine.file("/run/" + name + ".log"), line.toArray(String[]::new));
        // exec works before the network is set up, while the first process is still runc.
        running.await(
                "it runs",
                Duration.ofMinutes(1),
                () -> exec(name, "/bin/grep", "-qv", "^runc", "/proc/1/comm").exit() == 0);
        return running;
    }

    public Command.Result exec(String name, String... command) {
        List<String> line = new ArrayList<>(List.of("task", "exec", "--exec-id"));
        line.addAll(List.of("x" + System.nanoTime(), name));
        line.addAll(List.of(command));
        return ctr(line.toArray(String[]::new));
    }
}

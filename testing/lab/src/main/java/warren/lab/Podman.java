// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.ArrayList;
import java.util.List;

/// A machine's own Podman, unpacked from Debian's packages. Its files disappear with the machine.
public final class Podman {
    /// The default locks are in `/dev/shm`, which all machines share with the host.
    private static final String INSTALL =
            """
            rm -f /etc/containers /var/lib/containers # links to the host's
            mkdir -p /etc/containers /run/podman-bin /run/rootfs/tmp
            ln -s "$0/podman" /run/podman-bin
            cat >/etc/containers/storage.conf <<END
            [storage]
            driver = "vfs"
            graphroot = "/var/lib/containers/storage"
            runroot = "/run/containers/storage"
            END
            cat >/etc/containers/containers.conf <<END
            [containers]
            default_ulimits = ["nofile=1024:20000", "nproc=4096:4096"]
            log_driver = "k8s-file"
            [engine]
            events_logger = "file"
            cgroup_manager = "cgroupfs"
            lock_type = "file"
            conmon_path = ["$0/conmon"]
            helper_binaries_dir = ["$0", "/usr/local/libexec/podman"]
            runtime = "runc"
            [engine.runtimes]
            runc = ["$0/runc"]
            [network]
            network_backend = "$1"
            END
            """;

    private final Machine machine;

    private Podman(Machine machine, String version, String backend) {
        this.machine = machine;
        CniPlugins.own(machine);
        machine.run("sh", "-ec", INSTALL, Fixtures.path("docker-programs", version), backend)
                .orFail();
        machine.prependToPath("/run/podman-bin");
    }

    /// Debian 12's Podman 4. Podman 5 has the CNI backend only if it was built with a special tag.
    public static Podman withCni(Machine machine) {
        return new Podman(machine, "podman-4", "cni");
    }

    /// Debian 13's Podman 5. It uses the machine's `nft`.
    public static Podman withNetavark(Machine machine) {
        return new Podman(machine, "podman-5", "netavark");
    }

    /// Debian 12's Podman 4, which selects a backend at its first run.
    public static Podman withoutBackend(Machine machine) {
        return new Podman(machine, "podman-4", "");
    }

    public Command.Result podman(String... arguments) {
        // Podman would read the configuration of a Docker on the same machine.
        List<String> line = new ArrayList<>(List.of("env", "--unset=DOCKER_CONFIG", "podman"));
        line.addAll(List.of(arguments));
        return machine.run(line.toArray(String[]::new));
    }

    /// Starts a program of this machine in a container with an empty `/tmp`.
    ///
    /// @param options options of `podman run`
    public void run(String name, List<String> options, String... command) {
        List<String> line = new ArrayList<>(List.of("run", "--detach", "--name", name));
        line.add("--cgroup-parent=" + machine.cgroupParent("podman"));
        line.addAll(options);
        for (String folder : List.of("/bin", "/lib", "/lib64", "/usr")) {
            line.addAll(List.of("--volume", folder + ":" + folder + ":ro"));
        }
        line.addAll(List.of("--rootfs", "/run/rootfs"));
        line.addAll(List.of(command));
        podman(line.toArray(String[]::new)).orFail();
    }

    public Command.Result exec(String name, String... command) {
        List<String> line = new ArrayList<>(List.of("exec", name));
        line.addAll(List.of(command));
        return podman(line.toArray(String[]::new));
    }
}

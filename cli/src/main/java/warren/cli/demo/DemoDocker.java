// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// One node's Docker daemon. Its files disappear with the node. Confined to the demo's thread.
record DemoDocker(DemoNode node) {
    /// Where dockerd writes regardless of its options, besides `/run`.
    static final Path SETTINGS = Path.of("/etc/docker");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// In its own cgroup, as under systemd.
    private static final String START =
            """
            all=/sys/fs/cgroup/unified; [ -e $all ] || all=/sys/fs/cgroup
            mkdir -p $all/$0-daemon; echo $$ >$all/$0-daemon/cgroup.procs
            exec dockerd --data-root=/run/docker/data --exec-root=/run/docker --storage-driver=vfs \
              --exec-opt=native.cgroupdriver=cgroupfs --cgroup-parent=/$0
            """;

    /// Docker forwards queries for remote containers only if it has an upstream server, and the
    /// private `/run` hides the files of systemd-resolved. So the node gets its own `resolv.conf`.
    /// The address is reserved for documentation, and the node has no route to it.
    private static final String RESOLVER =
            """
            echo nameserver 192.0.2.53 >/run/demo-resolv.conf
            target=$(readlink -m /etc/resolv.conf)
            case $target in
              /run/*) install -D -m 644 /run/demo-resolv.conf "$target" ;;
              *) mount --bind /run/demo-resolv.conf "$target" ;;
            esac
            """;

    /// An empty image: containers mount this machine's programs.
    private static final String RUN =
            """
            docker image inspect empty >/dev/null 2>&1 ||
              tar -c --files-from /dev/null | docker import - empty >/dev/null
            volumes=
            for path in /bin /lib /lib64 /usr; do
              [ ! -e $path ] || volumes="$volumes --volume $path:$path:ro"
            done
            docker run --detach --network warren --name "$0" --ip "$1" $volumes empty /bin/sleep infinity
            """;

    /// Starts the daemon, and does not wait for it.
    ///
    /// @param groups the prefix of the cgroup names; see [#removeGroups]
    static DemoDocker start(DemoNode node, String groups, Path log) throws IOException {
        Process _ =
                Tool.start(node.inside("sh", "-c", RESOLVER + START, groups + node.name()), log);
        return new DemoDocker(node);
    }

    void await() throws IOException, InterruptedException {
        Await.until(
                "Docker to respond on " + node.name(),
                TIMEOUT,
                () -> output("docker", "version").succeeded());
    }

    /// Runs a container that does nothing.
    ///
    /// @return its network namespace
    Netns run(String name, String address) throws IOException, InterruptedException {
        output("sh", "-ec", RUN, name, address).orThrow();
        String format = "{{.NetworkSettings.SandboxKey}}";
        String sandbox = output("docker", "inspect", "--format", format, name).orThrow().strip();
        return new Netns(name, Path.of("/proc/" + node.pid() + "/root" + sandbox));
    }

    /// Queries Docker's embedded resolver, as programs in the container do.
    ///
    /// @return the IPv4 address
    String lookUp(String from, String name) throws IOException, InterruptedException {
        String[] words = {"docker", "exec", from, "/usr/bin/getent", "ahostsv4", name};
        Await.until(from + " to resolve " + name, TIMEOUT, () -> output(words).succeeded());
        return output(words).orThrow().split("\\s", 2)[0];
    }

    private Tool.Output output(String... words) throws IOException, InterruptedException {
        return Tool.output(node.inside(words), "", TIMEOUT);
    }

    /// Cgroups belong to the host, and can be removed once their processes have exited. A busy one
    /// stays: it may belong to a demo in another PID namespace.
    static void removeGroups(String prefix) throws IOException, InterruptedException {
        // Searches only its own cgroups, because `find` fails if another one disappears under it.
        String script =
                """
                for group in /sys/fs/cgroup/"$0"* /sys/fs/cgroup/*/"$0"*; do
                  [ ! -d "$group" ] ||
                    find "$group" -depth -type d -exec rmdir --ignore-fail-on-non-empty {} + || exit
                done
                """;
        Tool.run(List.of("sh", "-c", script, prefix));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A machine made of namespaces, with its own processes, mounts and network, and its own `/run`,
/// `/etc` and `/var/lib`. `/etc` and `/var/lib` start with links to the host's files, which are
/// read-only here. Warren's directories are empty, and CNI's and Docker's are missing. All other
/// files are the host's.
///
/// The machine's first process exits when its standard input is closed, at the latest with this
/// JVM. All processes, mounts, files, namespaces and interfaces of the machine go with it.
public final class Machine implements AutoCloseable {
    /// A script that prints how many packets the kernel has routed. The fast path bypasses routing.
    public static final String COUNT_FORWARDED =
            "nstat -asz IpForwDatagrams Ip6OutForwDatagrams | awk '/Forw/ {sum += $2} END {print sum}'";

    private static final String FIRST_PROCESS =
            """
            set -e
            umask 022
            own() {
              mkdir -p "/run/host$1"
              mount --rbind "$1" "/run/host$1"
              mount -o remount,bind,ro "/run/host$1"
              mount -t tmpfs -o mode=0755 warren-lab "$1"
              find "/run/host$1" -mindepth 1 -maxdepth 1 ! -name warren ! -name cni ! -name docker ! -type l -exec ln -s -t "$1" {} +
              find "/run/host$1" -mindepth 1 -maxdepth 1 -type l -exec cp -a -t "$1" {} +
            }
            mount -t tmpfs -o mode=0755 warren-lab /run
            own /etc
            own /var/lib
            mkdir /run/netns
            mkdir -m 0700 /run/warren /run/wireguard /etc/warren /var/lib/warren
            ip link set lo up
            echo ready
            read -r _ || true
            # The shell reaps what it kills. Processes that the kernel reaps add to no test's CPU time.
            for _ in $(seq 100); do kill -KILL -1 2>/dev/null || break; sleep 0.02; done
            """;

    private final String name;
    private final Process holder;
    private final long pid;
    private final Cgroups cgroups;
    private final Map<String, String> environment = new ConcurrentHashMap<>();

    public Machine(String name) {
        this.name = name;
        List<String> line =
                new ArrayList<>(List.of("unshare", "--net", "--mount", "--pid", "--mount-proc"));
        line.addAll(List.of("--uts", "--fork", "--kill-child", "sh", "-c", FIRST_PROCESS));
        try {
            holder =
                    new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            if (!"ready".equals(holder.inputReader(StandardCharsets.UTF_8).readLine())) {
                throw new LabException("machine " + name + " did not start; is this root?");
            }
        } catch (IOException e) {
            throw new LabException("unshare: " + e.getMessage(), e);
        }
        pid = holder.children().findFirst().orElseThrow().pid();
        cgroups = new Cgroups(pid);
    }

    /// Connects two machines by an Ethernet cable. Its ends are new interfaces, which are down.
    public static void connect(Machine one, String link, Machine other, String otherLink) {
        Command.run(
                        "ip link add %s netns %d type veth peer name %s netns %d"
                                .formatted(link, one.pid, otherLink, other.pid)
                                .split(" ", -1))
                .orFail();
    }

    public String name() {
        return name;
    }

    /// Makes [#name] the machine's hostname, which starts as that of the host.
    public void useOwnHostname() {
        sh("cat >/proc/sys/kernel/hostname", name);
    }

    /// The process id of the machine's first process, as seen from this JVM.
    public long pid() {
        return pid;
    }

    /// See [Cgroups#parent].
    String cgroupParent(String engine) {
        return cgroups.parent(engine);
    }

    /// The machine's network namespace, which a thread can enter.
    public Path network() {
        return Path.of("/proc/" + pid + "/ns/net");
    }

    /// The path under which this JVM sees a file of the machine, while the machine exists.
    ///
    /// @param absolute the file's path on the machine
    public Path file(String absolute) {
        return Path.of("/proc/" + pid + "/root" + absolute);
    }

    /// Writes a file that only root may read.
    public void write(String absolute, String text) {
        sh("umask 077; cat >'" + absolute + "'", text);
    }

    /// Makes `eth0` send single packets with complete checksums, as a wire carries them. With
    /// offloads, a filter on the way takes a batch of datagrams for one large packet.
    public void disableTransmitOffloads() {
        sh("ethtool -K eth0 tx off");
    }

    /// Sets an environment variable for programs started from now on.
    public void export(String variable, String value) {
        environment.put(variable, value);
    }

    public void prependToPath(String directory) {
        export("PATH", directory + ":" + environment.getOrDefault("PATH", System.getenv("PATH")));
    }

    /// The command line with which this JVM runs `command` on the machine.
    public List<String> on(String... command) {
        List<String> line = new ArrayList<>(List.of("nsenter", "-t", Long.toString(pid)));
        line.addAll(List.of("-m", "-n", "-p", "-u", "-r", "-w", "--"));
        if (!environment.isEmpty()) {
            line.add("env");
            environment.forEach((variable, value) -> line.add(variable + "=" + value));
        }
        line.addAll(List.of(command));
        return line;
    }

    public Command.Result run(String... command) {
        return runWithInput("", command);
    }

    public Command.Result runWithInput(String input, String... command) {
        return Command.run(on(command), input, Await.TIMEOUT);
    }

    public boolean succeeds(String... command) {
        return run(command).exit() == 0;
    }

    /// Runs `script` with `sh -ec`. It must succeed.
    ///
    /// @return its output
    public String sh(String script) {
        return sh(script, "");
    }

    private String sh(String script, String input) {
        return runWithInput(input, "sh", "-ec", script).orFail().out();
    }

    /// Starts a program and does not wait for it to exit.
    ///
    /// @param log a file of the host to which its output is appended; see [#file]
    public Running start(Path log, String... command) {
        try {
            Process process =
                    new ProcessBuilder(on(command))
                            .redirectInput(new File("/dev/null"))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
            return new Running(process, log);
        } catch (IOException e) {
            throw new LabException(String.join(" ", command) + ": " + e.getMessage(), e);
        }
    }

    /// Like [#start], in one of this machine's named network namespaces.
    public Running startIn(String namespace, Path log, String... command) {
        List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        line.addAll(List.of(command));
        return start(log, line.toArray(String[]::new));
    }

    /// Kills all programs and removes what a reboot would: links other than the machine's Ethernet
    /// interfaces, firewall rules, and runtime files. Other files stay.
    public void reboot() {
        sh("kill -KILL -1 || true"); // all but the first process and this one
        sh(
                """
                while [ "$(ps -e -o stat= | grep -vc ^Z)" -gt 5 ]; do sleep 0.05; done
                ip -brief link | cut -d ' ' -f 1 | grep -E '^(w|docker|br-|veth)' | cut -d @ -f 1 |
                    while read link; do ip link delete "$link" 2>/dev/null || true; done
                nft flush ruleset # after the links, or containers could exchange unfiltered packets
                ip route flush proto 119
                ip -6 route flush proto 119
                while ip rule delete protocol 119 2>/dev/null; do :; done
                while ip -6 rule delete protocol 119 2>/dev/null; do :; done
                umount /run/docker/netns/* 2>/dev/null || true
                cd /run
                rm -rf *.pid warren wireguard
                rm -rf docker/containerd docker/netns docker/plugins docker/runtime-runc
                """);
    }

    /// Stops everything on the machine, and returns once it is gone. Idempotent.
    @Override
    public void close() {
        try {
            holder.getOutputStream().close();
        } catch (IOException e) {
            throw new LabException("ending " + name + ": " + e.getMessage(), e);
        }
        // `unshare` exits after the first process, which exits after all others.
        holder.onExit().join();
        cgroups.remove();
    }
}

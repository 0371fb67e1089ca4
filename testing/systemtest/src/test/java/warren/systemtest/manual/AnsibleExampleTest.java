// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.lab.AgentCalls;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Runs `examples/ansible` with the real `ansible-playbook`, agents and Docker daemons.
///
/// Lab machines have neither SSH nor systemd nor a package database. So Ansible runs its modules
/// through `nsenter`, and small scripts stand in for `systemctl`, `sudo` and the release's
/// installer.
@Tag("root")
@Tag("long")
@Tag("docker")
final class AnsibleExampleTest {
    private static final Path EXAMPLE = Manual.ROOT.resolve("examples/ansible");

    private static final String HOST =
            """
            mkdir -p /run/usr/upper /run/usr/work
            mount -t overlay -o lowerdir=/usr,upperdir=/run/usr/upper,workdir=/run/usr/work overlay /usr
            rm -f /usr/bin/warren /usr/bin/systemctl
            install /run/systemctl /usr/bin
            """;

    private static final String SYSTEMCTL =
            """
            #!/bin/sh
            runs() { ps -o stat= -p "$(cat /run/agent.pid)" | grep -qv Z; } 2>/dev/null
            case $1 in
              show) echo LoadState=loaded; if runs; then echo ActiveState=active; else echo ActiveState=inactive; fi ;;
              start | restart)
                ! runs || kill "$(cat /run/agent.pid)"
                while runs; do sleep 0.1; done
                setsid warren agent >>/run/agent.log 2>&1 </dev/null &
                echo $! >/run/agent.pid
                until warren status >/dev/null 2>&1; do runs || exit 1; sleep 0.2; done ;;
              *) exit 1 ;;
            esac
            """;

    @AutoClose private final Lan lan = new Lan();
    private final Map<String, WarrenNode> nodes = new TreeMap<>();
    private final List<Docker> dockers = new ArrayList<>();
    @TempDir private Path directory;
    private Path config = EXAMPLE.resolve("ansible.cfg");

    @BeforeEach
    void threeHostsWithDocker() throws IOException {
        Files.writeString(
                directory.resolve("install.sh"),
                "ln -s '" + Dist.launcher() + "' /usr/bin/warren\n");
        Files.writeString(
                directory.resolve("inventory.yml"),
                Files.readString(EXAMPLE.resolve("inventory.yml"))
                        .replace("# warren_dial: host-c.example.com", "warren_dial: 10.9.0.3"));
        Files.createDirectory(directory.resolve("host_vars"));
        for (String name : List.of("host-a", "host-b", "host-c")) {
            WarrenNode node = Dist.node(lan, name, 1 + nodes.size());
            nodes.put(name, node);
            Machine machine = node.machine();
            machine.useOwnHostname();
            machine.write("/run/systemctl", SYSTEMCTL);
            machine.sh(HOST);
            dockers.add(new Docker(machine));
            dockers.getLast().start();

            String enter =
                    machine.on("/usr/bin/python3").stream()
                            .map(word -> "'" + word + "'")
                            .collect(Collectors.joining(" "));
            Path python = writeProgram(name + "-python", "exec " + enter + " \"$@\"");
            Files.writeString(
                    directory.resolve("host_vars/" + name + ".yml"),
                    """
                    ansible_connection: local
                    ansible_become: %3$s
                    ansible_python_interpreter: %s
                    ansible_remote_tmp: %2$s/remote
                    warren_release_url: file://%2$s
                    warren_settings: tunnel = userspace
                    """
                            .formatted(python, directory, name.equals("host-a")));
        }
        // The first host has Ubuntu's two programs, of which Ansible can use only the second.
        nodes.get("host-a").machine().sh("touch /usr/bin/sudo.ws");
        writeProgram("sudo", "exit 1");
        writeProgram("sudo.ws", "while [ \"$1\" != /bin/sh ]; do shift; done; exec \"$@\"");
    }

    private Path writeProgram(String name, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Command.Result playbook(String... options) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "env",
                                "LC_ALL=C.UTF-8",
                                "HOME=" + directory,
                                "PATH=" + directory + ":" + System.getenv("PATH"),
                                "ANSIBLE_BECOME_ALLOW_SAME_USER=true",
                                "ANSIBLE_CONFIG=" + config));
        line.addAll(
                List.of(
                        Fixtures.path("ansible"),
                        "-vvv",
                        "--diff",
                        "-i",
                        directory + "/inventory.yml"));
        line.addAll(List.of(options));
        line.add(EXAMPLE + "/site.yml");
        return Command.run(line, "", Duration.ofMinutes(10));
    }

    /// The hosts on which the run has changed something.
    private static List<String> changed(Command.Result run) {
        assertEquals(3, Manual.find("(host-.) +: ok=", run.orFail().out()).size(), run::out);
        return Manual.find("(host-.) +: ok=\\d+ +changed=[1-9]", run.out());
    }

    private static void assertFails(String reason, Command.Result run) {
        assertTrue(run.exit() != 0 && run.out().contains(reason), run::out);
    }

    @Test
    void buildsAClusterOnceAndRebuildsItsFirstHost() throws IOException {
        playbook("--check").orFail();
        assertFails("no second cluster is created", playbook("--limit", "host-a"));
        WarrenNode first = nodes.get("host-a");
        assertNull(first.ask(AgentCalls::status).cluster());

        Command.Result build = playbook();
        assertEquals(List.copyOf(nodes.keySet()), changed(build));
        assertEquals(List.of(), Manual.find("(warren\\d\\.[\\w-]{8})", build.out() + build.err()));
        dockers.getLast().run("web", List.of("--network=warren"), "sleep", "1000");
        String web = dockers.getLast().address("web", "warren");
        first.await(
                "it reaches the container",
                _ -> first.machine().succeeds("ping", "-c1", "-W1", web));
        assertEquals(List.of(), changed(playbook()));
        assertNull(first.ask(AgentCalls::status).node().worker());
        assertNotNull(nodes.get("host-c").ask(AgentCalls::status).node().worker());
        assertFails(
                "is an admin, but warren_worker is true", playbook("-e", "{warren_worker: true}"));

        first.warren("leave").orFail();
        assertFails("not an endpoint", playbook("-e", "{warren_options: [--endpoint, 'a b']}"));
        assertEquals(List.of("host-a"), changed(playbook()));
        first.awaitAlivePeers(2);

        assertFails("tunel", playbook("-e", "{warren_settings: tunel = kernel}"));
        assertEquals("tunnel = userspace", first.machine().sh("cat /etc/warren/agent.conf"));

        config = Files.writeString(directory.resolve("empty.cfg"), "");
        assertFails("inject_facts_as_vars = false", playbook());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import warren.lab.Command;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.Running;

/// Nebula with two hosts that know each other's address, a firewall that allows everything, and the
/// same MTU.
///
/// @param programs contains `nebula` and `nebula-cert`
record Nebula(DebianPackages.Programs programs) implements Contender {
    @Override
    public String name() {
        return "nebula";
    }

    @Override
    public String version() {
        return programs.version();
    }

    @Override
    public Tunnel open(Machine left, Machine right, Family family, Path logs) {
        if (family != Family.V4) {
            throw new LabException("nebula is measured with IPv4 alone");
        }
        Path keys = logs.resolve("nebula");
        String script =
                """
                mkdir -p "$1"; cd "$1"
                [ -e ca.crt ] || "$2" ca -name bench
                for n in 1 2; do
                  [ -e $n.crt ] || "$2" sign -name h$n -networks 10.200.0.$n/24 -out-crt $n.crt -out-key $n.key ||
                    "$2" sign -name h$n -ip 10.200.0.$n/24 -out-crt $n.crt -out-key $n.key
                done
                """;
        Command.run("sh", "-ec", script, "sh", keys.toString(), programs.path("nebula-cert"))
                .orFail();
        Running one = start(left, 1, 2, keys, logs.resolve("left.log"));
        Running two = start(right, 2, 1, keys, logs.resolve("right.log"));
        awaitInterface(left, one);
        awaitInterface(right, two);
        return new Tunnel("10.200.0.2", Optional.of(new Ends(one.pid(), two.pid())));
    }

    private Running start(Machine machine, int own, int other, Path keys, Path log) {
        machine.write(
                "/run/nebula.yml",
                """
                pki: {ca: "%1$s/ca.crt", cert: "%1$s/%2$d.crt", key: "%1$s/%2$d.key"}
                static_host_map: {"10.200.0.%3$d": ["10.9.0.%3$d:4242"]}
                lighthouse: {am_lighthouse: false, hosts: []}
                listen: {host: 0.0.0.0, port: 4242}
                tun: {dev: wg0, mtu: 1420}
                logging: {level: error}
                firewall:
                  outbound: [{port: any, proto: any, host: any}]
                  inbound: [{port: any, proto: any, host: any}]
                """
                        .formatted(keys, own, other));
        return machine.start(log, programs.path("nebula"), "-config", "/run/nebula.yml");
    }

    private static void awaitInterface(Machine machine, Running running) {
        Path routes = Path.of("/proc/" + machine.pid() + "/net/route");
        running.await(
                "its interface",
                Duration.ofSeconds(20),
                () -> {
                    try {
                        return Files.readString(routes).contains("wg0");
                    } catch (IOException _) { // the machine is stopping: the wait has a time limit
                        return false;
                    }
                });
    }
}

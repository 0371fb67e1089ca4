// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import warren.lab.Machine;
import warren.lab.Running;

/// A program that is started like `wireguard-go` and configured with `wg`.
///
/// @param command the command line before `-f IFACE`
record Wireguard(String name, String version, List<String> command, Map<String, String> environment)
        implements Contender {
    static final int PORT = 51820;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    Wireguard {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    @Override
    public Tunnel open(Machine left, Machine right, Family family, Path logs) {
        List<WireguardKeys> keys = WireguardKeys.make(2);
        Running one = start(left, logs.resolve("left.log"));
        Running two = start(right, logs.resolve("right.log"));
        awaitSocket(left, one);
        awaitSocket(right, two);
        String single = family.single;
        configure(
                left,
                keys.get(0),
                family.leftInside + single,
                section(keys.get(1), family.rightOutside, PORT, family.rightInside + single));
        configure(
                right,
                keys.get(1),
                family.rightInside + single,
                section(keys.get(0), family.leftOutside, PORT, family.leftInside + single));
        left.sh("ip route add " + family.rightInside + single + " dev wg0");
        right.sh("ip route add " + family.leftInside + single + " dev wg0");
        return new Tunnel(family.rightInside, Optional.of(new Ends(one.pid(), two.pid())));
    }

    Running start(Machine machine, Path log) {
        List<String> line = new ArrayList<>(List.of("env", "LOG_LEVEL=error"));
        environment.forEach((name, value) -> line.add(name + "=" + value));
        line.addAll(command);
        line.addAll(List.of("-f", "wg0"));
        return machine.start(log, line.toArray(String[]::new));
    }

    static void awaitSocket(Machine machine, Running running) {
        Path socket = machine.file("/run/wireguard/wg0.sock");
        running.await("its control socket", TIMEOUT, () -> Files.exists(socket));
    }

    /// @param inside the peer's allowed IPs
    static String section(WireguardKeys peer, String outside, int port, String inside) {
        return """
               [Peer]
               PublicKey = %s
               Endpoint = %s:%d
               AllowedIPs = %s
               """
                .formatted(
                        peer.open(),
                        outside.contains(":") ? "[" + outside + "]" : outside,
                        port,
                        inside);
    }

    /// @param inside the address of the interface, as a prefix
    /// @param peers the peers' sections of the configuration file
    static void configure(Machine machine, WireguardKeys own, String inside, String peers) {
        machine.write(
                "/run/wg0.conf",
                "[Interface]\nPrivateKey = %s\nListenPort = %d\n%s"
                        .formatted(own.secret(), PORT, peers));
        machine.sh(
                """
                wg setconf wg0 /run/wg0.conf
                ip addr add %s dev wg0%s
                ip link set wg0 mtu 1420 up
                """
                        .formatted(inside, inside.contains(":") ? " nodad" : ""));
    }
}

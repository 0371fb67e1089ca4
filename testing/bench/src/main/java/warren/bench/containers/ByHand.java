// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Wiring;

/// Connects containers as an administrator would with `ip` and `wg`, with the MTU that Warren uses.
final class ByHand {
    private static final String KERNEL = "ip link add wg0 type wireguard";
    private static final String MASQUERADE =
            """
            table ip nat {
                chain postrouting {
                    type nat hook postrouting priority 100;
                    ip saddr 10.100.0.0/16 ip daddr != 10.100.0.0/16 masquerade
                }
            }
            """;

    private ByHand() {}

    static TwoHosts vxlan(Wiring wiring) {
        TwoHosts hosts = withContainers(TwoHosts.bare("VXLAN by hand", wiring));
        vxlan(hosts.a(), 1, 2, TwoHosts.CB);
        vxlan(hosts.b(), 2, 1, TwoHosts.CA);
        return hosts;
    }

    private static void vxlan(Machine machine, int own, int other, String container) {
        machine.sh(
                """
                ip link add vx type vxlan id 1 dstport 4789 local 10.9.0.%1$d remote 10.9.0.%2$d
                ip addr add 10.200.0.%1$d/24 dev vx
                ip link set vx mtu 1420 up
                ip route add %3$s via 10.200.0.%2$d
                """
                        .formatted(own, other, container));
    }

    /// Containers need this rule to reach the internet, and it turns conntrack on.
    static TwoHosts wireguardWithMasquerading(Wiring wiring) {
        TwoHosts hosts = wireguard("kernel WireGuard by hand, masquerading", wiring);
        Stream.of(hosts.a(), hosts.b()).forEach(machine -> machine.run("nft", MASQUERADE).orFail());
        return hosts;
    }

    static TwoHosts wireguardWithoutFirewall(Wiring wiring) {
        return wireguard("kernel WireGuard by hand, no firewall", wiring);
    }

    private static TwoHosts wireguard(String name, Wiring wiring) {
        TwoHosts hosts = withContainers(TwoHosts.bare(name, wiring));
        Stream.of(hosts.a(), hosts.b()).forEach(machine -> makeTunnel(machine, KERNEL));
        addPeer(hosts.a(), hosts.b(), 2, TwoHosts.CB);
        addPeer(hosts.b(), hosts.a(), 1, TwoHosts.CA);
        return hosts;
    }

    /// Two userspace tunnels in series: the middle machine decrypts each packet, routes it and
    /// encrypts it again.
    static TwoHosts twoHops() {
        Lan lan = new Lan();
        Machine a = lan.machine("a", 1);
        Machine b = lan.machine("b", 2);
        Machine c = lan.machine("c", 3);
        Stream.of(a, b, c).forEach(ByHand::startUserspaceTunnel);
        c.sh("sysctl -qw net.ipv4.ip_forward=1");
        addPeer(a, c, 3, TwoHosts.CB);
        addPeer(b, c, 3, TwoHosts.CA);
        addPeer(c, a, 1, TwoHosts.CA);
        addPeer(c, b, 2, TwoHosts.CB);
        return withContainers(new TwoHosts("two hops", a, b, c, List.of(lan)));
    }

    static void startUserspaceTunnel(Machine machine) {
        String[] tunnel = {TwoHosts.LAUNCHER, "wireguard", "-f", "wg0"};
        machine.start(machine.file("/run/tunnel.log"), tunnel)
                .await(
                        "it listens",
                        Duration.ofSeconds(30),
                        () -> machine.succeeds("wg", "show", "wg0"));
        makeTunnel(machine, "true");
    }

    private static TwoHosts withContainers(TwoHosts hosts) {
        addContainer(hosts.a(), "ca", TwoHosts.CA);
        addContainer(hosts.b(), "cb", TwoHosts.CB);
        return hosts;
    }

    static void addContainer(Machine machine, String name, String address) {
        machine.sh(
                """
            sysctl -qw net.ipv4.ip_forward=1
            ip netns add %1$s
            ip link add port type veth peer name eth0 netns %1$s
            ip link set port mtu 1420 up
            ip addr add 169.254.1.1/32 dev port
            ip route add %2$s dev port
            ip -n %1$s link set lo up
            ip -n %1$s addr add %2$s/32 dev eth0
            ip -n %1$s link set eth0 mtu 1420 up
            ip -n %1$s route add 169.254.1.1 dev eth0
            ip -n %1$s route add default via 169.254.1.1
            """
                        .formatted(name, address));
    }

    private static void makeTunnel(Machine machine, String create) {
        machine.sh(
                """
                umask 077
                wg genkey >/run/key
                %s
                wg set wg0 listen-port 51820 private-key /run/key
                ip link set wg0 mtu 1420 up
                """
                        .formatted(create));
    }

    /// @param host the other machine's number on the LAN
    /// @param container the address that is reached there
    static void addPeer(Machine machine, Machine other, int host, String container) {
        String key = other.sh("wg pubkey </run/key").strip();
        machine.sh(
                """
                wg set wg0 peer %s endpoint 10.9.0.%d:51820 allowed-ips %3$s
                ip route add %3$s dev wg0
                """
                        .formatted(key, host, container));
    }
}

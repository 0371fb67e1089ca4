// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static warren.systemtest.diagnostics.Fault.fault;

import java.util.List;
import java.util.stream.Stream;
import warren.lab.AgentCalls;
import warren.lab.WarrenNode;
import warren.systemtest.Paths;
import warren.systemtest.diagnostics.Fault.Action;

/// The rows of [FaultTableTest].
final class Faults {
    private static final String DELETE_TABLE = "nft delete table inet own";
    private static final String TRUST = "warren trust 10.9.0.0/24";
    private static final String DISTRUST = "warren trust --remove 10.9.0.0/24";
    private static final String LEAVE = "warren leave --force";
    private static final String HOSTS = "rm /etc/hosts; echo 10.9.0.2 home.test >/etc/hosts";
    private static final Action STOP_A = lab -> lab.a.stopAgent("TERM");
    private static final Action START_A = lab -> lab.a.startAgent();
    private static final Action KILL_B = lab -> lab.b.stopAgent("KILL");
    private static final Action START_B = lab -> lab.b.startAgent();
    private static final Action OPEN_UPSTREAM =
            lab -> lab.lan.bridge().sh("nft delete table bridge own");
    private static final Action B_DROPS_TUNNEL_INPUT =
            onB(table("inet", "input", "iifname wg0 drop"));

    /// For faults that can be identified only on a direct path, since a relay forwards no probes.
    private static final Action AWAIT_DIRECT =
            lab ->
                    lab.a.await(
                            "its path to b is direct",
                            agent ->
                                    lab.a.reaches("ca", FaultLab.CB)
                                            && Paths.path(agent, "b").equals("direct"));

    private Faults() {}

    static Stream<Fault> all() {
        return Stream.of(host(), firewalls(), network(), membership(), engines())
                .flatMap(List::stream);
    }

    private static List<Fault> host() {
        return List.of(
                fault(
                        "conflicting-route",
                        "route-conflict",
                        onA("ip route add " + FaultLab.CB + " dev eth0")),
                fault(
                        "prohibiting-rule",
                        "route-conflict",
                        onA("ip rule add to " + FaultLab.CB + " prohibit")),
                fault(
                        "overlapping-route",
                        "route-overlap",
                        onA("ip route add 10.100.250.0/24 dev eth0")),
                fault(
                                "join-port-taken",
                                "join-port-in-use",
                                STOP_A.then(lab -> lab.takePort("tcp", 51821)).then(START_A))
                        .remedy("until the port is free", FaultLab::freePort),
                fault(
                                "tunnel-port-taken",
                                "tunnel-port-in-use",
                                STOP_A.then(lab -> lab.a.stopTunnel())
                                        .then(lab -> lab.takePort("udp", 51820))
                                        .then(START_A))
                        .remedy("UDP 51820); stop that program", FaultLab::freePort)
                        .related("udp-blocked", "peer-agent-down"),
                fault(
                                "vxlan-port-taken",
                                "vxlan-failed",
                                onB(TRUST).then(lab -> lab.takePort("udp", 4789)).then(onA(TRUST)))
                        .remedy("4789); stop that program", FaultLab::freePort)
                        .related("vxlan-blocked")
                        .cleanup(onA(DISTRUST).then(onB(DISTRUST))),
                fault(
                                "broken-nft",
                                "ruleset-failed",
                                STOP_A.then(
                                                onA(
                                                        "nft flush ruleset; mount --bind /bin/false $(command -v nft)"))
                                        .then(START_A))
                        .remedy("nft", onA("umount -l $(command -v nft)"))
                        .related("udp-blocked"),
                fault(
                                "full-disk",
                                "state-unwritable",
                                onA(
                                        "mount -o remount,size=4m /var/lib; ! head -c 5M /dev/zero >/var/lib/filler"))
                        .remedy("free space", onA("rm /var/lib/filler"))
                        .cleanup(onA("mount -o remount,size=1g /var/lib")),
                fault(
                                "read-only-disk",
                                "state-unwritable",
                                onA("mount --bind -o ro /var/lib/warren /var/lib/warren"))
                        .remedy("make it writable", onA("umount -l /var/lib/warren")),
                fault(
                                "damaged-state",
                                "state-damaged",
                                STOP_A.then(
                                                onA(
                                                        "cd /var/lib/warren; cp -p identity /run; echo x >identity"))
                                        .then(START_A))
                        .remedy("restore it", onA("cp -p /run/identity /var/lib/warren"))
                        .related("peer-agent-down"),
                fault(
                                "missing-state",
                                "state-missing",
                                STOP_A.then(onA("mv /var/lib/warren/records /var/lib"))
                                        .then(START_A))
                        .remedy("restore it", onA("mv /var/lib/records /var/lib/warren"))
                        .related("peer-agent-down"));
    }

    private static List<Fault> firewalls() {
        return List.of(
                local("udp-in", "tunnel", "input", "udp dport 51820 drop").related("udp-blocked"),
                local("udp-out", "tunnel", "output", "udp sport 51820 drop").related("udp-blocked"),
                local("tunnel-interface", "gossip", "input", "iifname wg0 meta l4proto udp drop"),
                local("forwarding", "forwarding", "forward", "policy drop")
                        .related("firewall-drops-established"),
                local("established", "established", "forward", "ct state established drop"),
                fault(
                                "local-forces-relay",
                                "firewall-forces-relay",
                                onA(
                                        table(
                                                "inet",
                                                "input",
                                                "ip saddr 10.9.0.2 drop; ip6 saddr fd09::2 drop")))
                        .remedy("traffic with b needs a relay", onA(DELETE_TABLE))
                        .related("join-port-blocked", "firewall-drops-tunnel")
                        .firewall("a")
                        .cleanup(onA(DELETE_TABLE)),
                fault(
                                "local-dns",
                                "firewall-drops-dns",
                                onA(table(
                                                "inet",
                                                "input",
                                                "meta l4proto { tcp, udp } th dport 53 drop"))
                                        .then(Faults::queryHostResolver))
                        .firewall("a")
                        .cleanup(onA(DELETE_TABLE)),
                peer(
                                "udp-from-a",
                                "tunnel",
                                "input",
                                "udp sport 51822 drop; udp dport 51822 drop; " // or a relay takes
                                        // over
                                        + "ip saddr 10.9.0.1 udp dport 51820 drop; ip6 saddr fd09::1 udp dport 51820 drop")
                        .related("udp-blocked"), // if the query to b through c times out
                fault(
                                "peer-tunnel-interface",
                                "firewall-drops-gossip",
                                AWAIT_DIRECT.then(B_DROPS_TUNNEL_INPUT))
                        .remedy(
                                "on b, find the command that allows this traffic: `warren doctor`",
                                Faults::followDoctorOnB)
                        .firewall("b")
                        .cleanup(onB(DELETE_TABLE)),
                fault(
                                "peer-udp-in",
                                "udp-blocked",
                                onB(table("inet", "input", "udp dport 51820 drop")))
                        .remedy("UDP 51820", onB(DELETE_TABLE))
                        .related("firewall-drops-tunnel")
                        .firewall("b"),
                fault(
                                "peer-vxlan",
                                "vxlan-blocked",
                                onB(table("inet", "input", "udp dport 4789 drop"))
                                        .then(onB(TRUST))
                                        .then(onA(TRUST)))
                        .remedy(
                                "open the port there",
                                onB("nft insert rule inet own own udp dport 4789 accept"))
                        .firewall("b")
                        .cleanup(onA(DISTRUST).then(onB(DISTRUST)).then(onB(DELETE_TABLE))));
    }

    private static List<Fault> network() {
        return List.of(
                fault(
                                "upstream-one-way",
                                "udp-blocked",
                                upstream("oifname port2 meta l4proto udp drop"))
                        .remedy("UDP 51820", OPEN_UPSTREAM),
                fault(
                                "upstream-both-ways",
                                "udp-blocked",
                                upstream(
                                        "oifname port2 meta l4proto udp drop; iifname port2 meta l4proto udp drop"))
                        .remedy("UDP 51820", OPEN_UPSTREAM),
                fault("peer-agent-killed", "peer-agent-down", KILL_B).remedy("start", START_B),
                fault(
                                "peer-agent-and-tunnel-down",
                                "peer-agent-down",
                                KILL_B.then(lab -> lab.b.stopTunnel()))
                        .remedy("start", START_B),
                fault(
                                "peer-host-off",
                                "peer-unreachable",
                                KILL_B.then(lab -> lab.lan.cable(2, false)))
                        .remedy("probably off", START_B.then(lab -> lab.lan.cable(2, true))),
                fault("peer-name-unresolved", "endpoint-unresolved", Faults::moveBehindAName)
                        .remedy(
                                "home.test does not resolve",
                                onA(HOSTS).then(onC(HOSTS)).then(lab -> lab.lan.cable(2, true)))
                        .cleanup(onB("warren endpoint --auto")),
                fault(
                                "lan-routes-deleted",
                                "no-underlay-route",
                                onA("ip route del 10.9.0.0/24; ip route del fd09::/64"))
                        .remedy(
                                "`ip route`",
                                onA(
                                        "ip route add 10.9.0.0/24 dev eth0; ip route add fd09::/64 dev eth0")),
                fault(
                                "link-down",
                                "no-endpoint",
                                onA(
                                        "echo 1 >/proc/sys/net/ipv6/conf/eth0/keep_addr_on_down; ip link set eth0 down"))
                        .remedy("link up", onA("ip link set eth0 up")));
    }

    private static List<Fault> membership() {
        return List.of(
                fault(
                                "trust-mismatch",
                                "trust-mismatch",
                                onA(TRUST).then(onB("warren trust 10.9.0.0/25")))
                        .remedy(
                                "trust the same subnet",
                                onB("warren trust --remove 10.9.0.0/25; " + TRUST))
                        .cleanup(onA(DISTRUST).then(onB(DISTRUST))),
                fault(
                                "duplicate-name",
                                "duplicate-name",
                                onC(LEAVE).then(lab -> lab.rejoin(lab.c, "b")))
                        .remedy(
                                "with another `--name`",
                                onC(LEAVE).then(lab -> lab.rejoin(lab.c, "c"))),
                fault(
                                "unheard-leave",
                                "peer-agent-down",
                                upstream("iifname port2 drop").then(onB(LEAVE)).then(OPEN_UPSTREAM))
                        .remedy("warren forget b", onA("warren forget b"))
                        .cleanup(lab -> lab.rejoin(lab.b, "b")),
                fault("reinstalled", "peer-replaced", FaultLab::reinstallC)
                        .remedy("now has its address", Faults::forgetAsPrinted)
                        .related("duplicate-name"),
                // An evicted node contacts members at random, so a must be the only one.
                fault(
                                "evicted-peer-runs",
                                "evicted-node-running",
                                onC(LEAVE).then(onA("warren evict b --yes")))
                        .remedy(LEAVE, onB(LEAVE))
                        .related("evicted")
                        .cleanup(
                                lab -> {
                                    lab.rejoin(lab.b, "b");
                                    lab.rejoin(lab.c, "c");
                                }),
                fault("evicted", "evicted", onB("warren evict a --yes"))
                        .remedy(
                                "warren leave --force && warren join -",
                                onA(LEAVE).then(lab -> lab.rejoin(lab.a, "a")))
                        .related("evicted-node-running"));
    }

    private static List<Fault> engines() {
        Action startDocker = lab -> lab.docker().start();
        Action stopDocker = lab -> lab.docker().stop();
        return List.of(
                fault(
                                "cni-configuration-deleted",
                                "cni-files-missing",
                                onA("warren cni enable; rm /etc/cni/net.d/zz-warren.conflist"))
                        .cleanup(onA("warren cni disable")),
                fault(
                                "docker-stopped",
                                "docker-down",
                                startDocker.then(onA("warren docker enable")).then(stopDocker))
                        .remedy("start Docker", startDocker)
                        .cleanup(onA("warren docker disable").then(stopDocker)),
                fault(
                                "docker-network-name-taken",
                                "network-conflict",
                                startDocker
                                        .then(
                                                onA(
                                                        "warren docker enable; docker network create back"))
                                        .then(onB("warren network create back")))
                        .cleanup(onA("warren docker disable").then(stopDocker)));
    }

    /// Queries only reach the host from a container that has lost its DNS redirection.
    private static void queryHostResolver(FaultLab lab) {
        lab.a.await(
                "a query is dropped",
                agent -> {
                    lab.a
                            .inContainer(
                                    "ca",
                                    "bash",
                                    "-c",
                                    "nft flush ruleset; echo >/dev/udp/169.254.1.1/53")
                            .orFail();
                    return !agent.status().findings().isEmpty();
                });
    }

    /// The lab has no DNS server, so only `/etc/hosts` resolves names.
    private static void moveBehindAName(FaultLab lab) {
        lab.b.machine().sh("warren endpoint --set home.test");
        for (WarrenNode node : List.of(lab.a, lab.c)) {
            node.await(
                    "it knows the name",
                    _ ->
                            node.machine()
                                    .succeeds(
                                            "grep", "-q", "home.test", "/var/lib/warren/records"));
        }
        lab.lan.cable(2, false);
    }

    private static void forgetAsPrinted(FaultLab lab) {
        String remedy = lab.a.ask(AgentCalls::status).findings().getFirst().remedy();
        lab.a.machine().sh(remedy.split("`", -1)[1]);
    }

    private static void followDoctorOnB(FaultLab lab) {
        lab.b
                .ask(AgentCalls::doctor)
                .findings()
                .forEach(finding -> lab.b.machine().sh(finding.command()));
    }

    private static Fault local(String name, String dropped, String hook, String rules) {
        // A path that the previous row has left on a relay would be blamed on these rules.
        Action direct = AWAIT_DIRECT.then(lab -> Paths.await(lab.a, "c", "direct"));
        return fault(
                        "local-" + name,
                        "firewall-drops-" + dropped,
                        direct.then(onA(table("inet", hook, rules))))
                .firewall("a")
                .cleanup(onA(DELETE_TABLE));
    }

    private static Fault peer(String name, String dropped, String hook, String rules) {
        return fault("peer-" + name, "firewall-drops-" + dropped, onB(table("inet", hook, rules)))
                .firewall("b")
                .cleanup(onB(DELETE_TABLE));
    }

    /// Makes `b` drop its input from the tunnel while `a` still reaches `b` through a relay.
    static void dropTunnelInputWhileRelayed(FaultLab lab) {
        upstream(
                        "ip saddr . ip daddr { 10.9.0.1 . 10.9.0.2, 10.9.0.2 . 10.9.0.1 } drop; ip6 saddr . ip6 daddr { fd09::1 . fd09::2, fd09::2 . fd09::1 } drop")
                .apply(lab);
        lab.a.awaitPing("ca", FaultLab.CB);
        Paths.await(lab.a, "b", "relayed by c");
        B_DROPS_TUNNEL_INPUT.then(OPEN_UPSTREAM).apply(lab);
    }

    private static Action upstream(String rules) {
        return lab -> lab.lan.bridge().sh(table("bridge", "forward", rules));
    }

    private static String table(String family, String hook, String rules) {
        return "nft 'table %s own { chain own { type filter hook %s priority 0; %s; }; }'"
                .formatted(family, hook, rules);
    }

    private static Action onA(String script) {
        return lab -> lab.a.machine().sh(script);
    }

    private static Action onB(String script) {
        return lab -> lab.b.machine().sh(script);
    }

    private static Action onC(String script) {
        return lab -> lab.c.machine().sh(script);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.Running;

/// Two nodes behind NATs, with a tunnel `wtn0` to each other through a public relay.
///
///     a 10.1.0.2 ─ NAT 10.9.0.11 ─┐
///                                 ├─ relay 10.9.0.9
///     b 10.2.0.2 ─ NAT 10.9.0.12 ─┘
final class RelayedPair implements AutoCloseable {
    private static final String DIRECTORY = "/run/warren/relay";

    private final Lan internet = new Lan();
    private final Lan home = new Lan(1);
    private final Lan office = new Lan(2);
    final TestNode a = new TestNode(home.machine("a", 2));
    final TestNode b = new TestNode(office.machine("b", 2));
    final Machine relay = internet.machine("relay", 9);
    Running relaying;
    private final String publicA;
    private final String publicB;

    RelayedPair(Nat kind) {
        kind.between(home, internet, 11);
        kind.between(office, internet, 12);
        publicA = makeKey(a);
        publicB = makeKey(b);
        relay.sh(
                """
                mkdir %s
                nft add table ip seen
                nft add set ip seen from '{ type ipv4_addr . inet_service; flags dynamic; }'
                nft add chain ip seen inbound '{ type filter hook input priority 0; }'
                nft add rule ip seen inbound udp dport 51822 update @from '{ ip saddr . udp sport }'
                """
                        .formatted(DIRECTORY));
        admit("");
        startRelay();
    }

    private static String makeKey(TestNode node) {
        return node.machine.sh("umask 077; wg genkey | tee /run/key | wg pubkey").strip();
    }

    void startRelay() {
        relaying = relay.start(relay.file("/run/relay.log"), TestNode.java(RelayMain.class));
        Await.until("the relay listens", this::isListening);
    }

    void endRelay() {
        relay.sh("rm " + DIRECTORY + "/members");
        Await.until("the relay ends", () -> !isListening());
    }

    private boolean isListening() {
        return relay.succeeds("sh", "-c", "ss -lnuH | grep -q :51822");
    }

    void configureA() {
        configure(a, publicB, 1, 2);
    }

    void configureB() {
        configure(b, publicA, 2, 1);
    }

    private static void configure(TestNode node, String peer, int own, int other) {
        node.machine.sh(
                """
                wg set wtn0 private-key /run/key listen-port 51820
                ip addr add 10.50.0.%d/24 dev wtn0
                ip link set wtn0 up
                wg set wtn0 peer %s endpoint 10.9.0.9:51822 allowed-ips 10.50.0.%d/32 persistent-keepalive 5
                """
                        .formatted(own, peer, other));
    }

    /// Gives the relay both members and their observed addresses.
    void admitBoth() {
        admit(member(publicA, 11) + member(publicB, 12));
    }

    void admitOnlyA() {
        admit(member(publicA, 11));
    }

    private void admit(String members) {
        relay.write(DIRECTORY + "/next", "limit 100000\n" + members);
        relay.sh("mv " + DIRECTORY + "/next " + DIRECTORY + "/members");
    }

    /// The member's line, once a datagram from it has arrived.
    private String member(String key, int host) {
        Pattern pattern = Pattern.compile("10\\.9\\.0\\." + host + " \\. (\\d+)");
        String[] port = {""};
        Await.until(
                "a datagram from " + host,
                () -> {
                    Matcher seen = pattern.matcher(relay.sh("nft list set ip seen from"));
                    port[0] = seen.find() ? seen.group(1) : "";
                    return !port[0].isEmpty();
                });
        return key + " 10.9.0." + host + ":" + port[0] + "\n";
    }

    /// Pings until a reply arrives: the first handshakes may have reached a relay with no members.
    void awaitPings() {
        Await.until("b answers", () -> a.succeeds("ping", "-c1", "-W1", "10.50.0.2"));
        b.run("ping -c 1 -W 5 10.50.0.1");
    }

    @Override
    public void close() {
        home.close();
        office.close();
        internet.close();
    }
}

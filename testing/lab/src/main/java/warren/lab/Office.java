// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import org.jspecify.annotations.Nullable;

/// A LAN behind a NAT whose firewall can block everything but HTTPS. It starts without
/// restrictions.
///
///     10.NUMBER.0.HOST ──── 10.NUMBER.0.1 router 10.9.0.1NUMBER ──── internet
public final class Office implements AutoCloseable {
    private final int number;
    private final Lan lan;
    private final Machine router;
    private final @Nullable SlowLink link;

    private Office(int number, Lan lan, Machine router, @Nullable SlowLink link) {
        this.number = number;
        this.lan = lan;
        this.router = router;
        this.link = link;
    }

    /// @param number from 1 to 8
    public static Office on(Lan internet, int number) {
        return on(internet, number, Nat.PORT_RESTRICTED);
    }

    public static Office on(Lan internet, int number, Nat nat) {
        Lan lan = new Lan(number);
        return new Office(number, lan, nat.between(lan, internet, 10 + number), null);
    }

    /// The same with a [SlowLink] to the router.
    public static Office slow(Lan internet, int number, double loss) {
        Lan lan = new Lan(number);
        Machine modem = lan.machine("modem", 1);
        Machine router = internet.machine("router", 10 + number);
        SlowLink link = new SlowLink(modem, router, loss);
        modem.sh("sysctl -qw net.ipv4.ip_forward=1; ip route add default dev slow");
        router.sh(
                """
                sysctl -qw net.ipv4.ip_forward=1
                ip route add 10.%d.0.0/24 dev slow
                nft 'table ip nat { chain outbound { type nat hook postrouting priority srcnat; oifname eth0 masquerade; }; }'
                """
                        .formatted(number));
        return new Office(number, lan, router, link);
    }

    /// Programs on the router, such as a proxy, reach the internet whatever the firewall does.
    public Machine router() {
        return router;
    }

    public Lan lan() {
        return lan;
    }

    public Machine machine(String name, int host) {
        Machine machine = lan.machine(name, host);
        machine.sh("ip route add default via 10.%d.0.1".formatted(number));
        return machine;
    }

    public void allowOnlyHttps() {
        restrict("tcp dport 443 accept; tcp sport 443 accept");
    }

    /// Drops WireGuard's handshakes and data by their first four bytes, and passes all other UDP.
    public void filterWireguard() {
        restrict("meta l4proto udp @th,64,32 { 0x01000000, 0x02000000, 0x04000000 } drop; accept");
    }

    public void allowNothing() {
        restrict("");
    }

    /// TCP is rejected, which spares each join its timeouts.
    private void restrict(String accepted) {
        allowAll();
        String rules =
                """
                table inet office {
                  chain forward {
                    type filter hook forward priority 0; policy drop;
                    %s
                    meta l4proto tcp reject with tcp reset
                  }
                }
                """
                        .formatted(accepted);
        router.runWithInput(rules, "nft", "-f", "-").orFail();
    }

    public void allowAll() {
        router.sh("nft add table inet office; nft delete table inet office");
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
        }
        lan.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// A machine that runs stock `wg-quick`: with the kernel's WireGuard if there is one, and otherwise
/// with `wireguard-go`. Its tunnel is called `warren`.
public record Laptop(Machine machine) {
    private static final String FILE = "/run/warren.conf";

    /// Stands in for the distribution's, which `wg-quick` needs for `DNS`.
    private static final String RESOLVCONF =
            """
            #!/bin/sh
            rm -f /etc/resolv.conf
            [ "$1" != -a ] || cat >/etc/resolv.conf
            """;

    /// Replaces the tunnel, if there is one.
    public void up(String configuration) {
        if (machine.succeeds("ip", "link", "show", "warren")) {
            machine.sh(
                    "PATH=/etc/resolvconf-stub:$PATH wg-quick down "
                            + FILE
                            + "; while [ -e /run/wireguard/warren.sock ]; do sleep 0.05; done");
        }
        machine.write(FILE, configuration);
        machine.sh("mkdir -p /etc/resolvconf-stub");
        machine.write("/etc/resolvconf-stub/resolvconf", RESOLVCONF);
        machine.sh(
                "chmod +x /etc/resolvconf-stub/resolvconf; PATH=/etc/resolvconf-stub:$PATH wg-quick up "
                        + FILE
                        + " >/run/wg-quick.log 2>&1 || { cat /run/wg-quick.log; false; }");
    }

    /// Whether a name or an address answers a ping within a second.
    public boolean reaches(String target) {
        return machine.succeeds(
                "env", "RES_OPTIONS=timeout:1 attempts:1", "ping", "-n", "-c1", "-W1", target);
    }

    public void awaitPing(String target) {
        Await.until(
                machine.name() + " reaches " + target,
                Await.TIMEOUT,
                () -> reaches(target),
                () -> machine.run("wg", "show").toString());
    }
}

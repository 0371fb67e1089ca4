// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import java.util.ArrayList;
import java.util.List;
import warren.control.TrustRequest;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.WebPage;

/// Takes the README's screenshot for `./dev screenshot`. The cluster has three nodes on a trusted
/// LAN, three more public nodes and two behind NAT. One has a firewall that drops WireGuard.
final class WebScreenshot {
    private final List<WarrenNode> nodes = new ArrayList<>();

    /// @param arguments the PNG file to write
    void main(String[] arguments) {
        try (Lan internet = new Lan();
                Lan office = new Lan(1);
                Lan store = new Lan(2)) {
            add(Dist.node(internet, "app-1", 1), "api", "nginx");
            add(Dist.node(internet, "app-2", 2), "checkout");
            add(Dist.node(internet, "db-1", 3), "postgres", "redis");
            for (WarrenNode node : nodes) {
                node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", false)));
            }
            add(Dist.node(internet, "edge-1", 4), "traefik");
            add(Dist.node(internet, "monitor", 5), "grafana");
            WarrenNode backup = add(Dist.node(internet, "backup", 6));
            add(behindNat(office, internet, "office", 11), "ci-runner");
            add(behindNat(store, internet, "store-12", 12));
            nodes.forEach(node -> node.awaitAlivePeers(nodes.size() - 1));
            backup.machine()
                    .sh(
                            "nft 'table inet filter { chain input { type filter hook input priority 0; udp dport 51820 drop; }; }'");
            try (WebPage page = new WebPage(nodes.getFirst())) {
                page.run("screenshot", arguments);
            }
        }
    }

    private static WarrenNode behindNat(Lan site, Lan internet, String name, int host) {
        WarrenNode node = Dist.node(site, name, 2);
        Nat.SYMMETRIC.between(site, internet, host);
        return node;
    }

    private WarrenNode add(WarrenNode node, String... containers) {
        if (nodes.isEmpty()) {
            node.init();
        } else {
            node.join(nodes.getFirst());
        }
        nodes.add(node);
        for (String container : containers) {
            node.container(container, null);
        }
        return node;
    }
}

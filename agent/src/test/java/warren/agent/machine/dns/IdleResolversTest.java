// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Eventually;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.host.MemoryDns;
import warren.lab.Command;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;

/// The periodic work for containers that do not change is bounded. Each check of a container sends
/// one datagram in its namespace, which a counter there records.
@Tag("root")
class IdleResolversTest {
    private static final int CHECKS_PER_SECOND = 8;
    private static final String COUNTER =
            "table inet test { counter checks { }; chain outbound { type filter hook output priority 0;"
                    + (" udp dport " + ContainerDnsRules.UP_PORT + " counter name checks; }; }");

    @TempDir Path directory;
    private final List<Container> containers = new ArrayList<>();

    @AfterEach
    void removeNamespaces() throws IOException {
        for (Container container : containers) {
            Namespaces.remove(container.netns());
        }
    }

    @Test
    void unchangedContainersAreCheckedInTurn() throws IOException {
        for (int i = 0; i < CHECKS_PER_SECOND + 4; i++) {
            create("c" + i, IpAddress.parse("10.100.0." + (2 + i)));
        }
        try (SocketPoller poller = SocketPoller.start()) {
            var shared = new DnsListener.Shared(poller, (query, _, next) -> next.forward(query));
            ContainerResolvers resolvers = new ContainerResolvers(shared, MemoryDns::noUpstream);
            try {
                resolvers.serve(containers);
                long start = System.nanoTime();
                for (int pass = 0; pass < 20; pass++) {
                    resolvers.serve(containers);
                }
                long total = checks().stream().mapToLong(Long::longValue).sum();
                long sweeps = 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
                assertTrue(
                        total <= containers.size() + sweeps * CHECKS_PER_SECOND,
                        total + " checks in " + sweeps + " sweeps");
                Eventually.holds(
                        "each is checked again", () -> checks().stream().allMatch(it -> it > 1));
            } finally {
                resolvers.close();
            }
        }
    }

    private void create(String name, IpAddress address) throws IOException {
        Path path = directory.resolve(name);
        try (NetworkNamespace namespace = Namespaces.create(path)) {
            containers.add(
                    new Container(
                            name, ContainerNames.of(name), path, namespace.id(), address, "eth0"));
        }
        Command.run("nsenter", "--net=" + path, "nft", COUNTER).orFail();
    }

    private List<Long> checks() throws IOException {
        List<Long> counts = new ArrayList<>();
        for (Container container : containers) {
            try (NetworkNamespace namespace = NetworkNamespace.open(container.netns());
                    Nftables nftables = namespace.run(Nftables::open)) {
                counts.add(nftables.packets("test", "checks"));
            }
        }
        return counts;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.machine.process.Tool;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Checks which address the table redirects to. The parity scenarios send traffic through it.
@Tag("root")
class PublishedPortRulesTest {
    @Test
    void theFirstNetworkKeepsThePortsUntilItIsDisconnected() throws IOException {
        try (var container = Namespaces.createUnnamed()) {
            assertEquals(List.of("10.100.0.2"), join(container, "10.100.0.2"));
            assertEquals(List.of("10.100.0.2"), join(container, "10.100.200.2"));
            run(container, "ip address del 10.100.0.2/32 dev lo");
            assertEquals(List.of("10.100.0.9"), join(container, "10.100.0.9"));
        }
    }

    /// @return the addresses that ports are redirected to afterwards
    private static List<String> join(NetworkNamespace container, String address)
            throws IOException {
        new PublishedPortRules(
                        IpAddress.parse(address),
                        IpPrefix.parse("10.100.0.0/16"),
                        Set.of(new PublishedPortRules.Port(6, 80)))
                .install(container);
        run(container, "ip address add " + address + "/32 dev lo");
        return Pattern.compile("dnat to (\\S+)")
                .matcher(run(container, "nft list ruleset"))
                .results()
                .map(it -> it.group(1))
                .toList();
    }

    private static String run(NetworkNamespace container, String script) throws IOException {
        return Tool.run("", "nsenter", "--net=" + container.path(), "sh", "-ec", script);
    }
}

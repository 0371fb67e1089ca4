// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;

/// The real packet filters, of the namespace that the agent runs in: nftables and iptables.
public final class Netfilter implements PacketFilter {
    private final NftTable table;
    private final HostFirewall firewall = new HostFirewall();
    private volatile @Nullable NftRuleset loaded;

    /// @param runDirectory for state that lasts as long as the kernel's
    public Netfilter(Path runDirectory) {
        table = new NftTable(Nft.SYSTEM, runDirectory.resolve("ruleset"));
    }

    @Override
    public Set<NftFeature> tryOut() throws IOException {
        return table.tryOut();
    }

    @Override
    public Set<NftFeature> missing() {
        return table.missing();
    }

    @Override
    public @Nullable String rejection() {
        return table.rejection();
    }

    @Override
    public void guard(NftRuleset wanted) throws IOException {
        if (table.set(wanted)) {
            firewall.doubt();
        }
        loaded = wanted;
    }

    @Override
    public boolean isGuarded() {
        return table.isIntact();
    }

    @Override
    public void open(List<String> rules) throws IOException {
        firewall.open(rules);
    }

    @Override
    public boolean isOpen() {
        return firewall.standsInLegacy();
    }

    @Override
    public List<Finding> drops() {
        NftRuleset rules = loaded;
        if (rules == null) {
            return List.of();
        }
        return Stream.of(
                        finding(
                                ProblemCode.FIREWALL_DROPS_TUNNEL,
                                PortCheck.complaint(PortCheck.tunnel(rules.ports().tunnel()))),
                        finding(
                                ProblemCode.FIREWALL_DROPS_GOSSIP,
                                PortCheck.complaint(List.of(PortCheck.agent(rules.nodes())))),
                        finding(
                                ProblemCode.FIREWALL_DROPS_FORWARDING,
                                HostFirewall.complaint(
                                        Stream.concat(
                                                        rules.overlay().stream(),
                                                        Stream.of(rules.nodes()))
                                                .toList())))
                .flatMap(it -> it)
                .toList();
    }

    private static Stream<Finding> finding(ProblemCode code, @Nullable String line) {
        return Stream.ofNullable(line)
                .map(it -> it.split("; ", 2))
                .map(it -> code.of(it[0], it[1]));
    }

    @Override
    public void remove() throws IOException {
        HostFirewall.remove();
        table.remove();
    }

    @Override
    public void close() {
        table.close();
    }
}

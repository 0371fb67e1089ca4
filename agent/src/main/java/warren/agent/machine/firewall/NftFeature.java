// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.process.Tool;
import warren.control.ProblemException;

/// An optional part of the kernel's nftables. The ruleset works without each of them.
public enum NftFeature {
    COUNTERS(
            "CONFIG_NFT_COUNTER", "dropped packets are not counted", "chain wr_count { counter; }"),
    NAMED_COUNTERS(
            "CONFIG_NFT_OBJREF",
            "Warren cannot detect that the host's firewall drops its packets",
            "counter wr_n { }\nchain wr_named { counter name \"wr_n\"; }"),
    REJECT(
            "CONFIG_NFT_REJECT_INET",
            "forbidden connections time out instead of being refused",
            "chain wr_refuse { reject with icmpx type admin-prohibited; }"),
    MASQUERADE(
            "CONFIG_NFT_MASQ or CONFIG_NFT_NAT",
            "containers cannot reach external networks through Warren",
            "chain wr_nat { type nat hook postrouting priority 100; masquerade; }"),
    PORT_REWRITING(
            "nftables payload rewriting (as in an unprivileged container)",
            "NAT traversal, relaying over UDP, path MTU discovery and VXLAN do not work",
            "chain wr_rewrite { udp dport set 1; }"),
    FIB(
            "CONFIG_NFT_FIB_INET",
            "VXLAN is disabled, and so is Podman's --publish with netavark",
            "chain wr_route { type filter hook prerouting priority 0; fib saddr . iif oif exists; }"),
    EARLY_REJECT(
            "`reject` before routing (Linux 5.9)",
            "connections to a removed container time out instead of being refused",
            "chain wr_reset { type nat hook prerouting priority 100; %s %s; }"
                    .formatted(UnusedAddresses.UNROUTED, UnusedAddresses.RESET)),
    CONNECTION_LABELS(
            "CONFIG_NF_CONNTRACK_LABELS",
            "containers with an access rule do not use the fast path",
            "chain wr_label { ct label set %1$d; ct label %1$d; }"
                    .formatted(AccessChains.PICKED_UP)),
    DYNAMIC_SETS(
            "dynamic nftables sets",
            "underlay hosts that use overlay addresses are not reported",
            "set wr_seen { "
                    + SpoofingRules.CONFLICTS_TYPE
                    + "; }\nchain wr_record { meta pkttype host update @wr_seen { ip saddr }; }"),
    LIMITED_SETS(
            "rate limits in nftables sets (CONFIG_NFT_LIMIT)",
            "`warren connections` and `warren events` list no refused connections",
            RefusalRules.probe()),
    SOCKETS(
            "CONFIG_NFT_SOCKET",
            "published ports do not reach a Docker container that listens only on its host name",
            "chain wr_socket { type filter hook input priority 0; socket transparent 0; }"),
    ZONES(
            "CONFIG_NF_CONNTRACK_ZONES",
            "containers cannot resolve the names on other nodes",
            "chain wr_zone { type filter hook output priority -310; ct original zone set 1; }"),
    RANDOM_NUMBERS(
            "CONFIG_NFT_NUMGEN",
            "stable addresses do not work for services with several replicas",
            "chain wr_random { numgen random mod 2 0; }");

    private final String option;
    private final String consequence;
    private final String probe;

    NftFeature(String option, String consequence, String probe) {
        this.option = option;
        this.consequence = consequence;
        this.probe = probe;
    }

    /// What to tell the operator if the kernel lacks this feature.
    public String absence() {
        return lack() + ", so " + consequence;
    }

    /// The [#absence] without its consequence.
    public String lack() {
        return "the kernel lacks " + option;
    }

    String consequence() {
        return consequence;
    }

    /// Explains why rules in a container were refused. The result is not cached, so installing the
    /// module takes effect at once.
    boolean isMissing(Nft nft) throws IOException {
        return !accepts(nft, probe) && accepts(nft, "");
    }

    /// Asks the kernel which features it lacks, by dry runs that change nothing.
    ///
    /// @throws IOException with advice if `nft` does not work or a required feature is missing
    static Set<NftFeature> findMissing(Nft nft) throws IOException {
        String conntrack = "chain wr_track { ct state new; }";
        String all = Stream.of(values()).map(it -> it.probe).collect(Collectors.joining("\n"));
        if (accepts(nft, conntrack + "\n" + all)) {
            return Set.of();
        }
        try {
            nft.check(table(""));
        } catch (Tool.ExitException e) {
            throw new ProblemException(RulesetProblems.nftUnusable(e), e);
        }
        if (!accepts(nft, conntrack)) {
            throw new ProblemException(RulesetProblems.conntrackMissing(), null);
        }
        Set<NftFeature> missing = EnumSet.noneOf(NftFeature.class);
        for (NftFeature feature : values()) {
            if (!accepts(nft, feature.probe)) {
                missing.add(feature);
            }
        }
        return Collections.unmodifiableSet(missing);
    }

    private static boolean accepts(Nft nft, String content) throws IOException {
        try {
            nft.check(table(content));
            return true;
        } catch (Tool.ExitException _) {
            return false;
        }
    }

    private static String table(String content) {
        return "table inet wr_probe {\n" + content + "\n}\n";
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.List;
import warren.agent.diagnostics.status.HealthReport;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.linux.netfilter.NftChain;
import warren.net.IpAddress;

/// Problems with the host's firewall and Warren's ruleset, for `ProblemTextTest`.
public final class FirewallSamples {
    private FirewallSamples() {}

    public static List<Diagnosis> all() {

        DropFindings ufw =
                behind(
                        new NftChain("ip", "filter", "INPUT", "input"),
                        new NftChain("ip", "filter", "ufw-user-input", null));
        DropFindings firewalld =
                behind(
                        new NftChain("inet", "firewalld", "filter_INPUT", "input"),
                        new NftChain("inet", "firewalld", "filter_FORWARD", "forward"));
        DropFindings nftables = behind(new NftChain("inet", "filter", "input", "input"));
        DropFindings iptables = behind(new NftChain("ip", "filter", "OUTPUT", "output"));
        var rejected = new IOException("nft failed: Error: Operation not supported");
        return List.of(
                ufw.describe(CounterPair.TUNNEL_IN, "all"),
                HealthReport.forcesRelay(
                        ufw.describe(CounterPair.TUNNEL_IN, "all"), List.of("host-b")),
                firewalld.describe(CounterPair.TUNNEL_IN, "all"),
                nftables.describe(CounterPair.TUNNEL_IN, "7 of 20"),
                iptables.describe(CounterPair.TUNNEL_OUT, "all"),
                nftables.describe(CounterPair.AGENT, "all"),
                firewalld.describe(CounterPair.FORWARD4, "all"),
                behind().describe(CounterPair.ESTABLISHED4, "all"),
                ufw.describe(CounterPair.DEVICES_IN, "all"),
                nftables.describe(CounterPair.WEBSOCKET_TO_RELAY, "all"),
                ufw.describe(CounterPair.VXLAN_IN, "all"),
                firewalld.describe(CounterPair.DNS, "all"),
                nftables.describe(CounterPair.NEIGHBOUR_DISCOVERY, "all"),
                DropFindings.conflict(Rulesets.FULL, List.of(IpAddress.parse("10.100.77.5"))),
                RulesetProblems.trafficStopped(
                        thrown(RulesetProblems.notLoaded(thrown(RulesetProblems.nftMissing())))),
                RulesetProblems.notLoaded(thrown(RulesetProblems.nftUnusable(rejected))),
                RulesetProblems.notLoaded(thrown(RulesetProblems.conntrackMissing())),
                RulesetProblems.outdated(rejected),
                RulesetProblems.natMissing(),
                RulesetProblems.zonesMissing(),
                RulesetProblems.iptablesFailed(new IOException("the program iptables is missing")));
    }

    private static DropFindings behind(NftChain... chains) {
        return new DropFindings(Rulesets.FULL, new FirewallCommands(List.of(chains), List.of()));
    }

    private static IOException thrown(Diagnosis problem) {
        return new ProblemException(problem, null);
    }
}

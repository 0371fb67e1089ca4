// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.Remedy;

/// What `status` says when Warren cannot install its own firewall rules.
public final class RulesetProblems {
    private static final Remedy TRY_NFT =
            Remedy.of("check that nft works as root on this host", "nft list tables");

    private RulesetProblems() {}

    public static Diagnosis notLoaded(IOException failure) {
        return ProblemCode.RULESET_FAILED
                .of("cannot load the nftables ruleset")
                .fix(TRY_NFT)
                .causedBy(failure);
    }

    /// No earlier ruleset is in force either.
    public static Diagnosis trafficStopped(IOException failure) {
        return notLoaded(failure).because("all overlay traffic is stopped until the ruleset loads");
    }

    static Diagnosis outdated(IOException failure) {
        Diagnosis effect =
                ProblemCode.RULESET_OUTDATED
                        .of("the previous nftables ruleset stays in use")
                        .because("new containers cannot be attached, and path discovery may fail")
                        .fix(TRY_NFT);
        return effect.causedBy(failure);
    }

    static Diagnosis nftMissing() {
        return ProblemCode.RULESET_FAILED.of(
                "the program nft is missing", "install nftables with apt-get or dnf");
    }

    static Diagnosis nftUnusable(IOException failure) {
        return ProblemCode.RULESET_FAILED
                .of("nft rejects even an empty table")
                .because(String.valueOf(failure.getMessage()))
                .fix(TRY_NFT)
                .fix("use a kernel that has CONFIG_NF_TABLES_INET");
    }

    static Diagnosis conntrackMissing() {
        return ProblemCode.RULESET_FAILED
                .of("the kernel lacks CONFIG_NFT_CT (conntrack)")
                .fix("install the module nft_ct")
                .fix("if the kernel was upgraded, reboot");
    }

    static Diagnosis natMissing() {
        return ProblemCode.NAT_UNAVAILABLE
                .of(NftFeature.MASQUERADE.consequence())
                .because(NftFeature.MASQUERADE.lack())
                .fix("use a kernel that has both options");
    }

    static Diagnosis zonesMissing() {
        return ProblemCode.DNS_FAILED
                .of(NftFeature.ZONES.consequence())
                .because(NftFeature.ZONES.lack())
                .fix("use a kernel that has this option");
    }

    public static Diagnosis iptablesFailed(IOException failure) {
        return ProblemCode.IPTABLES_FAILED
                .of("cannot add Warren's rules to this host's iptables")
                .because(String.valueOf(failure.getMessage()))
                .because("without those rules, the firewall may drop container traffic")
                .fix("install iptables, and check that `iptables -S` works as root");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.util.Set;
import warren.agent.firewall.NftFeature;
import warren.agent.firewall.PacketFilter;
import warren.agent.problem.ProblemCode;
import warren.control.Step;

/// Loads a trial ruleset. That starts a process, so only `doctor` does it.
public final class NftablesCheck {
    private NftablesCheck() {}

    public static void run(PacketFilter filter, DoctorReport report) {
        try {
            Set<NftFeature> missing = filter.checkSupport();
            report.add(CheckResult.of("nftables", "the kernel and `nft` accept the ruleset", null));
            missing.forEach(
                    feature ->
                            report.note(
                                    Step.unknown(report.node(), "nftables", feature.absence())));
        } catch (IOException e) {
            report.add(
                    ProblemCode.RULESET_FAILED,
                    Step.bad(report.node(), "nftables", String.valueOf(e.getMessage())));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.firewall.RulesetProblems;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.DoctorResult;

/// Collects the output of `warren doctor`.
public final class DoctorReport {
    private final String node;
    private final List<CheckResult> results = new ArrayList<>();
    private final List<Diagnosis> findings = new ArrayList<>();

    public DoctorReport(String node) {
        this.node = node;
    }

    public void add(CheckResult check) {
        results.add(check);
        findings.addAll(check.findings());
    }

    /// Adds a test that is repeated for several peers or containers. Each kind of failure becomes
    /// one finding.
    void addTest(CheckResult test) {
        results.add(test);
        test.findings().stream()
                .filter(it -> findings.stream().noneMatch(known -> known.code().equals(it.code())))
                .forEach(findings::add);
    }

    /// Loads a trial ruleset. `status` skips this test, because the test starts a process.
    public void testNftables(PacketFilter filter) {
        try {
            Set<NftFeature> missing = filter.checkSupport();
            add(CheckResult.passed("nftables", "the kernel and `nft` accept the ruleset"));
            missing.forEach(it -> add(CheckResult.inconclusive("nftables", it.absence())));
        } catch (IOException e) {
            addTest(CheckResult.failed("nftables", RulesetProblems.notLoaded(e)));
        }
    }

    boolean has(ProblemCode code) {
        return code.isIn(findings);
    }

    public DoctorResult finish(String healthy) {
        List<CheckLine> steps = CheckResult.steps(node, results);
        List<CheckLine> bad = steps.stream().filter(CheckLine::isBad).toList();
        if (bad.isEmpty()) {
            return new DoctorResult(true, healthy, steps, findings);
        }
        CheckLine first = bad.getFirst();
        String checks = bad.size() == 1 ? "1 check" : bad.size() + " checks";
        String verdict = "%s failed. %s: %s".formatted(checks, first.about(), first.text());
        return new DoctorResult(false, verdict, steps, findings);
    }
}

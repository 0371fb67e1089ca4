// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.BypassedTraffic.Fit;
import warren.linux.ruleset.BaseChain;
import warren.linux.ruleset.FilterRule;
import warren.linux.ruleset.Verdict;

/// Follows every way that some [BypassedTraffic] can take through a base chain, to find a rule that
/// must not be bypassed. That is a rule that may drop the traffic or, at the `forward` hook, any
/// rule that may match it, because such rules also count and log traffic. Single use.
///
/// A way is *unchecked* if no probe proves that it leads to acceptance. That holds for all ways of
/// traffic without probes, and otherwise from the first rule that can separate traffic and probes.
final class ChainWalk {
    /// The chains of one table.
    interface Table {
        List<FilterRule> rules(String chain) throws IOException;
    }

    private record Visit(String chain, boolean unchecked) {}

    /// @param obstacle the chain with a rule that must not be bypassed; null if there is none
    /// @param returns whether a packet may return to the calling chain
    /// @param divides whether the chain may accept probes, but return the traffic
    private record Outcome(@Nullable String obstacle, boolean returns, boolean divides) {
        static Outcome obstacle(String chain) {
            return new Outcome(chain, false, false);
        }
    }

    private final Table table;
    private final BypassedTraffic traffic;
    private final boolean isForward;
    private final Map<Visit, Outcome> visited = new HashMap<>();

    private ChainWalk(Table table, BypassedTraffic traffic, boolean isForward) {
        this.table = table;
        this.traffic = traffic;
        this.isForward = isForward;
    }

    /// The name of a chain whose rule or policy must not be bypassed; null if there is none.
    static @Nullable String findObstacle(BaseChain base, Table table, List<BypassedTraffic> all)
            throws IOException {
        for (BypassedTraffic each : all) {
            BypassedTraffic traffic = each.at(base);
            if (traffic == null) {
                continue;
            }
            boolean unchecked = !traffic.probed();
            Outcome outcome =
                    new ChainWalk(table, traffic, base.hook().equals("forward"))
                            .visit(base.name(), unchecked);
            if (outcome.obstacle != null) {
                return outcome.obstacle;
            }
            if (base.dropsByDefault() && outcome.returns && (unchecked || outcome.divides)) {
                return base.name();
            }
        }
        return null;
    }

    private Outcome visit(String chain, boolean unchecked) throws IOException {
        Visit visit = new Visit(chain, unchecked);
        // The kernel allows no loops, but rules that change while they are read can show one.
        Outcome outcome = visited.putIfAbsent(visit, Outcome.obstacle(chain));
        if (outcome == null) {
            outcome = walk(chain, unchecked);
            visited.put(visit, outcome);
        }
        return outcome;
    }

    private Outcome walk(String chain, boolean uncheckedAtStart) throws IOException {
        boolean unchecked = uncheckedAtStart;
        boolean returns = false;
        boolean divides = false;
        for (FilterRule rule : table.rules(chain)) {
            Fit fit = traffic.fit(rule);
            if (fit == Fit.NONE) {
                continue;
            }
            boolean uneven = unchecked || fit == Fit.UNEVEN;
            Verdict.Kind kind = rule.verdict().kind();
            Outcome step = apply(rule.verdict(), chain, uneven);
            if (step.obstacle != null) {
                return step;
            }
            boolean leaves = kind == Verdict.Kind.RETURN || kind == Verdict.Kind.GOTO;
            returns |= leaves && step.returns;
            divides |= step.divides;
            unchecked |= step.divides || (leaves && uneven);
            if (fit == Fit.ALL && (leaves || !step.returns)) {
                return new Outcome(null, returns, divides);
            }
        }
        return new Outcome(null, true, divides);
    }

    /// What happens to the packets that match a rule of `chain`.
    private Outcome apply(Verdict verdict, String chain, boolean unchecked) throws IOException {
        return switch (verdict.kind()) {
            case JUMP, GOTO -> visit(verdict.chain(), unchecked);
            case RETURN -> new Outcome(null, true, false);
            case CONTINUE -> new Outcome(isForward ? chain : null, true, false);
            case ACCEPT -> new Outcome(isForward ? chain : null, false, unchecked);
            case DROP -> new Outcome(unchecked ? chain : null, false, false);
        };
    }
}

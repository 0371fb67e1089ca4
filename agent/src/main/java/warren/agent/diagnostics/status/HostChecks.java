// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import warren.agent.base.problem.CheckResult;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.websocket.EntryFailure;
import warren.control.Diagnosis;

/// Groups the findings that features report about this host into one result per [Check].
/// Thread-safe.
public record HostChecks(
        NodeCore core, Registry registry, Supplier<List<EntryFailure>> entryFailures) {
    /// This text is narrow because the drop counters do not cover the join and relay ports.
    public static final String NO_DROPS =
            "no recent drops of tunnel or container traffic were counted";

    public List<CheckResult> results() {
        return Stream.of(Check.values()).map(this::result).toList();
    }

    private CheckResult result(Check check) {
        List<Diagnosis> found = new ArrayList<>(registry.findings(check));
        String summary =
                switch (check) {
                    case STATE -> "the state directory is writable";
                    case AGENT ->
                            "links, routes and peers are in place; WireGuard: "
                                    + core.host().tunnel().kind();
                    case MEMBER -> "no conflicts of secrets, keys, names or versions";
                    case ENDPOINT ->
                            "this host advertises " + core.map().get().own().content().endpoints();
                    case ROUTES -> "no other route takes overlay traffic";
                    case FIREWALL -> NO_DROPS;
                    case CONNTRACK -> conntrack(found);
                    case CLOCK -> "has not gone back";
                    case PATHS -> "no problems with relaying or trusted LANs";
                    case CONTAINERS -> "no problems with engines, networks or names";
                };
        return new CheckResult(check.name().toLowerCase(Locale.ROOT), summary, found);
    }

    private String conntrack(List<Diagnosis> found) {
        try {
            Stream.ofNullable(core.host().conntrack().problem()).forEach(found::add);
            return "the table is not full";
        } catch (IOException e) {
            return "not checked: " + e.getMessage();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.Steps;
import warren.agent.host.Host;
import warren.agent.map.LiveMap;
import warren.agent.problem.CheckResult;
import warren.control.Finding;

/// The registry of local health checks. Components add sources of findings, which must send
/// nothing, start no process and wait for no loop. Thread-safe.
public final class HostChecks {
    /// Likely root causes come first.
    public enum Check {
        STATE,
        AGENT,
        MEMBER,
        ENDPOINT,
        ROUTES,
        FIREWALL,
        CONNTRACK,
        CLOCK,
        PATHS,
        CONTAINERS
    }

    private record Source(Check check, Supplier<List<Finding>> findings) {}

    private final Host host;
    private final LiveMap map;
    private final List<Source> sources = new CopyOnWriteArrayList<>();

    public HostChecks(Host host, LiveMap map) {
        this.host = host;
        this.map = map;
    }

    public void add(Check check, Supplier<List<Finding>> source) {
        sources.add(new Source(check, source));
    }

    /// Adds a source that has at most one finding.
    public void addSingle(Check check, Supplier<@Nullable Finding> source) {
        add(check, () -> Stream.ofNullable(source.get()).toList());
    }

    public List<CheckResult> results() {
        return Stream.of(Check.values()).map(this::result).toList();
    }

    private CheckResult result(Check check) {
        List<Finding> found = new ArrayList<>();
        sources.stream()
                .filter(it -> it.check == check)
                .forEach(it -> found.addAll(it.findings.get()));
        String summary =
                switch (check) {
                    case STATE -> "the state directory is writable";
                    case AGENT ->
                            "links, routes and peers are in place; WireGuard: "
                                    + host.tunnel().kind();
                    case MEMBER -> "no conflicts of secrets, keys, names or versions";
                    case ENDPOINT ->
                            "this host advertises " + map.get().own().content().endpoints();
                    case ROUTES -> "no other route takes overlay traffic";
                    case FIREWALL -> Steps.NO_DROPS;
                    case CONNTRACK -> conntrack(found);
                    case CLOCK -> "has not gone back";
                    case PATHS -> "no problems with relaying or trusted LANs";
                    case CONTAINERS -> "no problems with engines, networks or names";
                };
        return new CheckResult(check.name().toLowerCase(Locale.ROOT), summary, found);
    }

    private String conntrack(List<Finding> found) {
        try {
            Stream.ofNullable(host.conntrack().problem()).forEach(found::add);
            return "the table is not full";
        } catch (IOException e) {
            return "not checked: " + e.getMessage();
        }
    }
}

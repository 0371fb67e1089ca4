// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.feature;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.RouteTable;
import warren.agent.machine.metrics.Scrape;
import warren.control.Diagnosis;
import warren.control.Route;

/// Collects what the [Feature]s of a node offer. Thread-safe.
public final class Registry {
    /// Adds a feature's samples to each scrape.
    public interface MetricSource {
        void addTo(Scrape scrape) throws IOException;
    }

    private record FindingSource(Check check, Supplier<List<Diagnosis>> findings) {}

    private final RouteTable routes = new RouteTable();
    private final Map<Route<?, ?>, Diagnosis> refused = new ConcurrentHashMap<>();
    private final List<FindingSource> findings = new CopyOnWriteArrayList<>();
    private final List<MetricSource> metrics = new CopyOnWriteArrayList<>();

    public <Q, R> void addRoute(Route<Q, R> route, RouteTable.Handler<Q, R> handler) {
        Diagnosis reason = refused.get(route);
        routes.add(
                route,
                reason == null
                        ? handler
                        : _ -> {
                            throw reason.refusal();
                        });
    }

    /// Makes these routes fail, whichever feature adds them later.
    public void refuse(Set<Route<?, ?>> closed, Diagnosis reason) {
        closed.forEach(it -> refused.put(it, reason));
    }

    /// `status` calls the source each time, so the source must send nothing, start no process and
    /// wait for no loop.
    public void addFindings(Check check, Supplier<List<Diagnosis>> source) {
        findings.add(new FindingSource(check, source));
    }

    /// Like [#addFindings], for a source that has at most one finding.
    public void addFinding(Check check, Supplier<@Nullable Diagnosis> source) {
        addFindings(check, () -> Stream.ofNullable(source.get()).toList());
    }

    public void addMetrics(MetricSource source) {
        metrics.add(source);
    }

    public RouteTable routes() {
        return routes;
    }

    /// The current findings about one subject, in the order in which their sources were added.
    public List<Diagnosis> findings(Check check) {
        return findings.stream()
                .filter(it -> it.check == check)
                .flatMap(it -> it.findings.get().stream())
                .toList();
    }

    /// Serves one scrape at a time, because sources keep running totals.
    public synchronized void collectMetrics(Scrape scrape) throws IOException {
        for (MetricSource source : metrics) {
            source.addTo(scrape);
        }
    }
}

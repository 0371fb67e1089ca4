// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import warren.agent.base.api.MetricsRoute;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;

/// The samples of one scrape. Not thread-safe.
public final class Scrape implements MetricsRoute.Body {
    private static final Metric BUILD_INFO =
            Metric.of("warren_build_info", "The agent's release", "version");
    private static final Metric JOINED =
            Metric.of("warren_joined", "1 if this host runs as a cluster member, otherwise 0");
    private static final Metric PROBLEMS = Metric.of("warren_problems", "Current problems", "code");

    private final Map<Metric, Map<Labels, Double>> samples = new LinkedHashMap<>();

    private final Map<Metric, Supplier<Map<Labels, Double>>> deferred = new LinkedHashMap<>();

    /// Starts with the samples that every agent has.
    public Scrape(boolean joined, List<Diagnosis> problems) {
        info(BUILD_INFO, NodeRecord.currentVersion());
        add(JOINED, joined ? 1 : 0);
        for (ProblemCode code : ProblemCode.values()) {
            add(PROBLEMS, 0, code.label());
        }
        problems.forEach(problem -> add(PROBLEMS, 1, problem.code()));
    }

    /// Values with equal labels are summed.
    public void add(Metric metric, Number value, String... labels) {
        var series = samples.computeIfAbsent(metric, _ -> new LinkedHashMap<>());
        series.merge(Labels.of(metric.labels(), List.of(labels)), value.doubleValue(), Double::sum);
    }

    /// Adds one sample per entry to a metric that has one label.
    public void addAll(Metric metric, Map<String, ? extends Number> byLabel) {
        byLabel.forEach((label, value) -> add(metric, value, label));
    }

    public void info(Metric metric, String... labels) {
        add(metric, 1, labels);
    }

    /// Adds a metric with many series. They are created when it is written, so that only one such
    /// metric is in memory at a time.
    public void defer(Metric metric, Supplier<Map<Labels, Double>> series) {
        deferred.put(metric, series);
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
        List<MetricSnapshot> snapshots = new ArrayList<>();
        samples.forEach((metric, values) -> snapshots.add(snapshot(metric, values)));
        writer.write(out, new MetricSnapshots(snapshots));
        for (var each : deferred.entrySet()) {
            writer.write(out, MetricSnapshots.of(snapshot(each.getKey(), each.getValue().get())));
        }
    }

    private static MetricSnapshot snapshot(Metric metric, Map<Labels, Double> values) {
        String name = metric.name();
        var metadata = new MetricMetadata(name.replaceFirst("_(total|info)$", ""), metric.help());
        if (name.endsWith("_info")) {
            return new InfoSnapshot(
                    metadata, values.keySet().stream().map(InfoDataPointSnapshot::new).toList());
        }
        if (name.endsWith("_total")) {
            List<CounterDataPointSnapshot> points = new ArrayList<>(values.size());
            values.forEach(
                    (labels, value) ->
                            points.add(new CounterDataPointSnapshot(value, labels, null, 0)));
            return new CounterSnapshot(metadata, points);
        }
        List<GaugeDataPointSnapshot> points = new ArrayList<>(values.size());
        values.forEach(
                (labels, value) -> points.add(new GaugeDataPointSnapshot(value, labels, null)));
        return new GaugeSnapshot(metadata, points);
    }
}

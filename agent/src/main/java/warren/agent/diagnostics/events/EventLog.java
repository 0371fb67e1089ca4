// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.control.NodeRef;
import warren.net.limit.TokenBucket;

/// Keeps this node's events in the file `events.json`, and writes each to the log. Thread-safe.
final class EventLog {
    private static final Logger LOG = System.getLogger(EventLog.class.getName());
    private static final EventReport EMPTY = new EventReport(null, 0, List.of());

    /// A port scan or another flood must not rewrite the file every few seconds. The log has what a
    /// crash loses.
    private static final int SAVE_BURST = 10;

    private static final long SAVE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final StateFile<EventReport> file;
    private final EventList list;
    private final TokenBucket saves = new TokenBucket(SAVE_BURST, SAVE_INTERVAL_NANOS);
    private @Nullable String since;
    private boolean unsaved;

    EventLog(StateDirectory directory) {
        this.file =
                new StateFile<>(
                        directory, NodeFiles.EVENTS, EMPTY, EventLog::parse, EventReport::json);
        EventReport saved = file.loadOrEmpty();
        this.list = new EventList(saved);
        this.since = saved.since();
    }

    /// @throws IllegalArgumentException if the file is damaged
    static EventReport parse(byte[] json) {
        try {
            EventReport report = Message.read(EventReport.class, json);
            Stream.concat(
                            Stream.ofNullable(report.since()),
                            report.events().stream().map(Event::time))
                    .forEach(
                            it -> {
                                Instant _ = Instant.parse(it).minus(EventList.MAX_AGE);
                            });
            return report;
        } catch (MalformedJsonException | DateTimeException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    synchronized void add(Event event) {
        list.add(event);
        unsaved = true;
        NodeRef by = event.by();
        LOG.log(
                Level.INFO,
                "{0} event={1}{2}{3}",
                event.describe(),
                event.kind().name().toLowerCase(Locale.ROOT),
                event.nodeId() == null ? "" : " id=" + event.nodeId(),
                by == null ? "" : " by=" + by.name() + " by_id=" + by.id());
    }

    /// See [EventReport#since].
    synchronized @Nullable Instant since() {
        return since == null ? null : Instant.parse(since);
    }

    /// Does nothing if the history has begun.
    synchronized void begin(Instant now) {
        if (since == null) {
            since = now.truncatedTo(ChronoUnit.SECONDS).toString();
            unsaved = true;
        }
    }

    synchronized EventReport report() {
        return new EventReport(since, list.dropped(), list.events());
    }

    synchronized void saveIfDue(long nowNanos) {
        if (unsaved && saves.take(nowNanos)) {
            save();
        }
    }

    synchronized void save() {
        unsaved = unsaved && !file.trySave(report());
    }
}

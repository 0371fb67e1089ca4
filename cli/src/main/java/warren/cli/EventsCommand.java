// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import warren.control.Durations;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.text.Printable;

/// `warren events`: the changes that this node has observed.
final class EventsCommand {
    private static final Option SINCE =
            Option.valued(
                    "--since",
                    "TIME",
                    "only the events after a time, such as 2h, 2026-03-01 or '2026-03-01 14:30'");

    static final Subcommand COMMAND =
            new Subcommand(
                    "events",
                    "list the changes and refusals that this node has seen",
                    List.of(),
                    List.of(SINCE, Option.JSON),
                    EventsCommand::run);

    private EventsCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        ZoneId zone = ZoneId.systemDefault();
        String text = arguments.value(SINCE);
        Instant start = text == null ? Instant.MIN : parseTime(text, Instant.now(), zone);
        EventReport all = console.agent().call(Routes.EVENTS);
        var report =
                new EventReport(
                        all.since(),
                        all.dropped(),
                        all.events().stream()
                                .filter(it -> !Instant.parse(it.time()).isBefore(start))
                                .toList());
        if (arguments.has(Option.JSON)) {
            console.out().println(report.jsonText());
        } else {
            print(report, zone, console.report());
        }
        return Exit.DONE;
    }

    /// A duration before now, a date, or a date with a time. Without an offset, the time is local.
    static Instant parseTime(String text, Instant now, ZoneId zone) throws UsageException {
        String time = text.strip().toUpperCase(Locale.ROOT).replaceFirst(" +", "T");
        try {
            if (!time.matches("[0-9]{4}-.*")) {
                return now.minus(Durations.parse(text.strip())).truncatedTo(ChronoUnit.SECONDS);
            }
            TemporalAccessor parsed =
                    DateTimeFormatter.ISO_DATE_TIME.parseBest(
                            time.contains("T") ? time : time + "T00:00",
                            ZonedDateTime::from,
                            LocalDateTime::from);
            return parsed instanceof LocalDateTime local
                    ? local.atZone(zone).toInstant()
                    : Instant.from(parsed);
        } catch (IllegalArgumentException | DateTimeException _) {
            throw new UsageException(
                    "--since must be a duration such as 15m or 7d, or a time such as '2026-03-01 14:30'");
        }
    }

    static void print(EventReport report, ZoneId zone, ReportText text) {
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss").withZone(zone);
        if (report.events().isEmpty()) {
            text.out().println("No events.");
        } else {
            Table table = new Table("TIME", "BY", "EVENT");
            for (Event event : report.events()) {
                table.add(
                        format.format(Instant.parse(event.time())),
                        event.by() == null ? "-" : Printable.of(event.by().name()),
                        event.describe());
            }
            table.print(text);
        }
        text.out().println();
        String since = report.since();
        text.paragraph(
                "",
                since == null
                        ? "This node has not caught up with the cluster yet, and has recorded only its own changes."
                        : "This node has recorded what it saw since %s. Times are in the zone %s."
                                .formatted(format.format(Instant.parse(since)), zone));
        if (report.dropped() > 0) {
            text.paragraph(
                    "",
                    "%d old or frequent events were dropped to make room. The agent's log has each event too."
                            .formatted(report.dropped()));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.container.AccessRule;
import warren.cluster.network.NetworkEntry;
import warren.control.ClientReport;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ContainerRule;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.MissingNode;
import warren.control.NodeRef;
import warren.control.text.RuleText;

/// `warren connections`, `warren access suggest` and `warren events`.
final class TrafficCommandsTest extends FakeAgentFixture {
    private static final MissingNode SILENT = new MissingNode("c", "0c", MissingNode.Reason.SILENT);

    private static ConnectionSummary summary(
            String client, ConnectionSummary.Kind kind, int port, int connections, Long bytes) {
        return new ConnectionSummary(
                new ConnectionSummary.End(client, kind, "10.100.0.9", List.of("vps")),
                new ConnectionSummary.End(
                        "db", ConnectionSummary.Kind.CONTAINER, "10.100.0.3", List.of("b")),
                "backend",
                port == 0 ? "other" : "tcp",
                port,
                connections == 0,
                connections,
                bytes);
    }

    private static ClientReport.Server server(
            String name, List<ConnectionSummary> unnamed, String... entries) {
        return new ClientReport.Server(
                name,
                null,
                "backend",
                List.of(),
                List.of(),
                Stream.of(entries).map(TrafficCommandsTest::entry).toList(),
                List.of(),
                List.of(),
                unnamed,
                List.of());
    }

    private static ClientReport.Entry entry(String text) {
        String[] parts = text.split("[:/]", -1);
        return new ClientReport.Entry(parts[0], Integer.parseInt(parts[1]), parts[2]);
    }

    private static String rule(Collection<String> entries) {
        return SuggestedRules.rule(
                entries.stream().map(TrafficCommandsTest::entry).collect(Collectors.toSet()));
    }

    private int print(ClientReport... reports) {
        var rules = new SuggestedRules(List.of());
        List.of(reports).forEach(rules::add);
        return rules.print(FakeAgent.console(socket, out, err));
    }

    @Test
    void connectionsAreATableWithTheirPeriodAndTheMissingNodes() {
        var report =
                new ConnectionReport(
                        List.of(
                                summary("10.100.0.9", ConnectionSummary.Kind.CONTAINER, 0, 1, null),
                                summary("laptop", ConnectionSummary.Kind.DEVICE, 5432, 0, null),
                                summary("web", ConnectionSummary.Kind.CONTAINER, 5432, 12, 2048L)),
                        List.of(SILENT));
        agent.answer("/v1/connections", 200, report.jsonText());

        List<String> lines = run(Exit.DONE, "connections db").lines().toList();

        assertEquals(
                List.of(
                        "CLIENT             SERVER  NETWORK      PORT  CONNECTIONS    BYTES",
                        "10.100.0.9 on vps  db      backend     other            1        -",
                        "laptop (device)    db      backend  5432/tcp      refused        -",
                        "web                db      backend  5432/tcp           12  2.0 KiB"),
                lines.subList(0, 4));
        assertTrue(lines.get(5).contains("last 2 minutes"));
        assertEquals("incomplete: c did not answer", lines.getLast());
        assertTrue(agent.requests().getFirst().endsWith("{\"name\":\"db\"}"));
        assertEquals(report.jsonText() + "\n", run(Exit.DONE, "connections --json"));
    }

    @Test
    void watchingKeepsEachLineWithItsHighestFigures() {
        var collected = new CollectedConnections();
        collected.add(
                List.of(
                        summary("web", ConnectionSummary.Kind.CONTAINER, 80, 5, 10L),
                        summary("cron", ConnectionSummary.Kind.CONTAINER, 80, 1, null)));
        collected.add(List.of(summary("web", ConnectionSummary.Kind.CONTAINER, 80, 2, 30L)));

        assertEquals(
                List.of(
                        summary("cron", ConnectionSummary.Kind.CONTAINER, 80, 1, null),
                        summary("web", ConnectionSummary.Kind.CONTAINER, 80, 5, 30L)),
                collected.list());
    }

    @Test
    void suggestPrintsOnlyTheCommandAndChangesNothing() {
        agent.answer("/v1/rules", 200, "[]");
        agent.answer(
                "/v1/access/clients",
                200,
                new ClientReport(
                                List.of(server("db", List.of(), "web:5432/tcp")),
                                List.of(),
                                List.of())
                        .jsonText());

        assertEquals(
                "warren access set db web:5432/tcp --network backend\n",
                run(Exit.DONE, "access suggest db --for 1s"));
        assertTrue(
                agent.requests().stream()
                        .allMatch(
                                it ->
                                        it.startsWith("POST /v1/access/clients ")
                                                || it.startsWith("GET ")));
        run(Exit.USAGE, "access suggest db --for soon");
        run(Exit.USAGE, "access set db web --for 1m");
    }

    @Test
    void theRuleThatClosesTheNetworkComesLastAndSamplesAddUp() {
        assertEquals(
                Exit.DONE,
                print(
                        new ClientReport(
                                List.of(
                                        server("web", List.of(), "proxy:80/tcp"),
                                        server("*", List.of())),
                                List.of(SILENT),
                                List.of()),
                        new ClientReport(
                                List.of(
                                        server("web", List.of(), "laptop:80/tcp"),
                                        server("db", List.of(), "web:5432/tcp")),
                                List.of(),
                                List.of())));

        assertEquals(
                """
        warren access set db web:5432/tcp --network backend &&
        warren access set web 'laptop:80/tcp,proxy:80/tcp' --network backend &&
        warren access set '*' none --network backend
        """,
                out.toString(UTF_8));
        assertTrue(err.toString(UTF_8).contains("at times c did not answer"));
    }

    @Test
    void noRuleIsSuggestedIfAServersNodeNeverAnswered() {
        assertEquals(
                Exit.FAILED,
                print(
                        new ClientReport(
                                List.of(server("db", List.of(), "web:5432/tcp")),
                                List.of(SILENT),
                                List.of())));

        assertEquals("", out.toString(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"9187, 1, the entry *:9187/tcp", "0, 0, pings"})
    void aClientThatTheRuleWouldCutOffIsNamed(int port, int exit, String advice) {
        var unnamed = summary("vps", ConnectionSummary.Kind.NODE, port, 1, null);

        assertEquals(
                exit,
                print(
                        new ClientReport(
                                List.of(server("db", List.of(unnamed), "web:5432/tcp")),
                                List.of(),
                                List.of())));
        assertTrue(
                err.toString(UTF_8).contains("vps (node)") && err.toString(UTF_8).contains(advice),
                () -> err.toString(UTF_8));
    }

    @Test
    void theShortestRuleAdmitsExactlyWhatWasSeen() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        List<String> all =
                IntStream.range(0, 48)
                        .mapToObj(
                                it ->
                                        "%s:%d/%s"
                                                .formatted(
                                                        it < 24 ? "a" : "b",
                                                        1 + it % 24 / 2,
                                                        it % 2 == 0 ? "tcp" : "udp"))
                        .toList();
        for (int round = 0; round < 200; round++) {
            Set<String> seen =
                    all.stream().filter(_ -> random.nextBoolean()).collect(Collectors.toSet());
            AccessRule rule = AccessRule.parse(rule(seen));
            for (String each : all) {
                AccessRule.Entry probe = AccessRule.parse(each).entries().getFirst();
                assertEquals(
                        seen.contains(each),
                        rule.entries().stream()
                                .anyMatch(
                                        it ->
                                                it.name().equals(probe.name())
                                                        && it.ports().overlaps(probe.ports())),
                        "seed " + seed);
            }
        }
        assertEquals("a:1-12,b:1-12", rule(all));
    }

    @ParameterizedTest
    @CsvSource({
        "2h, 2027-01-09T10:00:00Z",
        "7 days, 2027-01-02T12:00:00Z",
        "2027-01-08, 2027-01-07T23:00:00Z",
        "2027-01-08 14:30, 2027-01-08T13:30:00Z",
        "2027-01-08 14:30:05, 2027-01-08T13:30:05Z",
        "2027-01-08t14:30:05z, 2027-01-08T14:30:05Z",
        "2027-01-08T14:30:00-05:00, 2027-01-08T19:30:00Z"
    })
    void sinceTakesADurationOrATime(String text, Instant expected) throws UsageException {
        assertEquals(
                expected,
                EventsCommand.parseTime(
                        text, Instant.parse("2027-01-09T12:00:00Z"), ZoneId.of("Europe/Berlin")));
    }

    @Test
    void eventsAreFilteredByTheirTime() {
        Event old = Event.of(Instant.parse("2020-01-01T10:00:00Z"), Event.Kind.NODE_LEFT, "old");
        Event added =
                Event.of(Instant.parse("2020-02-01T10:00:00Z"), Event.Kind.DEVICE_ADDED, "laptop")
                        .withAddress("10.100.0.9")
                        .onNetwork("warren")
                        .causedBy(new NodeRef("vps", "0a"));
        var report = new EventReport(old.time(), 0, List.of(old, added));
        agent.answer("/v1/events", 200, report.jsonText());

        assertEquals(
                new EventReport(old.time(), 0, List.of(added)).jsonText() + "\n",
                run(Exit.DONE, "events --since 2020-01-15 --json"));
        Stream.of("yesterday", "2020-13-01", "", "1M")
                .forEach(it -> run(Exit.USAGE, "events --since=" + it));
        out.reset();
        EventsCommand.print(
                report, ZoneId.of("Europe/Berlin"), FakeAgent.console(socket, out, err).report());
        assertEquals(
                """
        TIME                 BY   EVENT
        2020-01-01 11:00:00  -    node old left
        2020-02-01 11:00:00  vps  device laptop was added at 10.100.0.9 on network warren

        This node has recorded what it saw since 2020-01-01 11:00:00. Times are in the zone Europe/Berlin.
        """,
                out.toString(UTF_8));
    }

    @Test
    void aRuleThatIsTooLongIsNotPrinted() {
        String[] entries =
                IntStream.rangeClosed(1, 65)
                        .mapToObj(it -> "a:" + 2 * it + "/tcp")
                        .toArray(String[]::new);

        assertEquals(
                Exit.FAILED,
                print(
                        new ClientReport(
                                List.of(server("db", List.of(), entries)), List.of(), List.of())));
        assertEquals("", out.toString(UTF_8));
        assertEquals(NetworkEntry.Rule.MAX_LENGTH, RuleText.MAX_NETWORK_LENGTH);
    }

    @Test
    void namesakesAndAClientThatIsGoneAreWarnings() {
        var gone = summary("10.100.0.9", ConnectionSummary.Kind.UNKNOWN, 5432, 1, null);
        var db =
                new ClientReport.Server(
                        "db",
                        null,
                        "backend",
                        List.of(),
                        List.of(),
                        List.of(entry("proxy:80/tcp")),
                        List.of(),
                        List.of("proxy.blog"),
                        List.of(gone),
                        List.of());

        assertEquals(Exit.DONE, print(new ClientReport(List.of(db), List.of(), List.of())));
        assertTrue(
                err.toString(UTF_8).matches("(?s).*may also admit .* proxy.blog\\n.* is gone.*"),
                () -> err.toString(UTF_8));
    }

    @Test
    void theRulesThatAreReplacedOrStayAreWarnings() {
        List<ConnectionSummary.End> ends =
                Stream.of("db", "cache", "open", "idle")
                        .map(
                                it ->
                                        new ConnectionSummary.End(
                                                it,
                                                ConnectionSummary.Kind.CONTAINER,
                                                "at " + it,
                                                List.of()))
                        .toList();
        var rules =
                new SuggestedRules(
                        List.of(
                                new ContainerRule(
                                        "", "at db", "backup:5432, web:5432", List.of("db")),
                                new ContainerRule(
                                        "", "at cache", "web:80/tcp, web:88/tcp", List.of()),
                                new ContainerRule("", "at open", "*", List.of()),
                                new ContainerRule("", "at idle", "*:9100", List.of("*"))));
        rules.add(
                new ClientReport(
                        List.of(
                                server(
                                        "db",
                                        "backend",
                                        ends.subList(0, 1),
                                        "web:5432/tcp",
                                        "happy_turing:5432/tcp",
                                        "ftp:41177/tcp"),
                                server(
                                        "cache",
                                        "backend",
                                        ends.subList(1, 2),
                                        "web:80/tcp",
                                        "web:88/tcp"),
                                server("*", "backend", ends),
                                server("*", "quiet", List.of())),
                        List.of(),
                        List.of()));

        assertEquals(Exit.DONE, rules.print(FakeAgent.console(socket, out, err)));
        assertEquals(
                """
                warning: this replaces the rule `backup:5432, web:5432` of db; check that it has no client that was silent
                warning: the rule for db names happy_turing. If Docker has generated that name, give the client a name or alias that its next container has too
                warning: ftp has used a port of db that may differ next time, as with FTP or a late UDP reply. If so, admit ftp without a port, and check whether db also connects to ftp
                warning: this replaces the rule `*:9100` of idle; check that it has no client that was silent
                warning: the rule `*` of open stays in force, although no client was seen
                warning: no connection to a named server was seen on network quiet, so its rule admits nothing
                """,
                err.toString(UTF_8));
    }

    private static ClientReport.Server server(
            String name,
            String network,
            List<ConnectionSummary.End> containers,
            String... entries) {
        return new ClientReport.Server(
                name,
                null,
                network,
                containers,
                List.of(),
                Stream.of(entries).map(TrafficCommandsTest::entry).toList(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    @Test
    void doubtfulClientsAndSharedNamesAreWarnings() {
        List<ConnectionSummary.End> ends =
                Stream.of("pg1", "standby")
                        .map(
                                it ->
                                        new ConnectionSummary.End(
                                                it,
                                                ConnectionSummary.Kind.CONTAINER,
                                                "at " + it,
                                                List.of()))
                        .toList();
        var pg =
                new ClientReport.Server(
                        "pg",
                        null,
                        "backend",
                        ends.subList(0, 1),
                        ends.subList(1, 2),
                        List.of(entry("web:5432/tcp"), entry("app:9000/tcp")),
                        List.of(entry("web:5432/tcp"), entry("job:5432/tcp")),
                        List.of(),
                        List.of(),
                        List.of());

        assertEquals(
                Exit.FAILED,
                print(
                        new ClientReport(
                                List.of(
                                        pg,
                                        server(
                                                "store",
                                                "backend",
                                                ends.subList(0, 1),
                                                "app:9000/tcp")),
                                List.of(),
                                List.of())));
        assertEquals(
                """
                warning: it is not certain which containers have connected to pg, because addresses are reused. Watch again in two minutes, or add those of these entries that are real clients: job:5432/tcp
                warning: a container is named both pg and store, so it admits only what both rules admit. Add the entries of pg to the rule for store
                warning: the rule for pg does not cover standby, although they share a name. If clients can end up there, as after `warren promote`, admit the same clients there
                warren: these rules may refuse some of the connections that were seen
                """,
                err.toString(UTF_8));
    }

    @Test
    void aNameThatGetsASecondProjectDuringTheWatchIsQualified() {
        List<ClientReport.Server> samples =
                List.of(
                        new ClientReport.Server(
                                "api",
                                "api.one",
                                "backend",
                                List.of(),
                                List.of(),
                                List.of(entry("web:80/tcp")),
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of()),
                        new ClientReport.Server(
                                "db",
                                "db.one",
                                "backend",
                                List.of(),
                                List.of(),
                                List.of(entry("api:5432/tcp")),
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of()),
                        server("api.two", List.of(), "worker:81/tcp"),
                        server("api.one", List.of(), "cron:80/tcp"));

        print(
                new ClientReport(samples.subList(0, 2), List.of(), List.of()),
                new ClientReport(samples.subList(2, 4), List.of(), List.of()));

        assertEquals(
                """
                warren access set api.one 'cron:80/tcp,web:80/tcp' --network backend &&
                warren access set api.two worker:81/tcp --network backend &&
                warren access set db api:5432/tcp --network backend
                """,
                out.toString(UTF_8));
    }

    @Test
    void aStandbyGetsTheClientsOfTheDatabaseThatItConnectsTo() {
        var standby =
                List.of(
                        new ConnectionSummary.End(
                                "standby",
                                ConnectionSummary.Kind.CONTAINER,
                                "10.100.0.9",
                                List.of()));
        var prod =
                new ClientReport.Server(
                        "db.prod",
                        null,
                        "backend",
                        List.of(),
                        standby,
                        List.of(entry("api.prod:5432/tcp"), entry("standby:5432/tcp")),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of());
        var test =
                new ClientReport.Server(
                        "db.test",
                        null,
                        "backend",
                        List.of(),
                        standby,
                        List.of(entry("api.test:5432/tcp")),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of());

        assertEquals(Exit.DONE, print(new ClientReport(List.of(prod, test), List.of(), List.of())));
        assertEquals(
                "warren access set standby api.prod:5432/tcp --network backend",
                out.toString(UTF_8).lines().toList().getLast());
        assertEquals("", err.toString(UTF_8));
    }

    @Test
    void aRestartedServerIsAWarning() {
        assertEquals(
                Exit.DONE,
                print(
                        new ClientReport(
                                List.of(server("db", List.of(), "web:5432/tcp")),
                                List.of(),
                                List.of("db"))));
        assertEquals(
                "warning: a job that ended just before the restart of db may be missing; if so, watch again\n",
                err.toString(UTF_8));
    }
}

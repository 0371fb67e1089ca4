// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.End;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.Kind;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.control.Message;
import warren.control.Placement;
import warren.control.Remedy;

public class PlacementsTest {
    /// The reply as agents without `state` know it.
    public record Older(Placement.Kind kind, @Nullable String owner) implements Message {}

    /// The refusal for a container on b, whose client `web` is alone on a network.
    private static Diagnosis unusable(String wanted, Placement placement, String network) {
        return Placements.unusable(
                wanted, placement.withExternal(true), "b", false, forClientOn(network));
    }

    private static Function<End, Remedy> forClientOn(String network) {
        var web = new End(Kind.CONTAINER, "web", "a", null, List.of(network), false, false);
        return server ->
                new NetworkAdvice(
                                web,
                                server,
                                Ports.parse(":80/tcp"),
                                Set.of(),
                                Set.of(),
                                Set.of(),
                                Map.of())
                        .remedy();
    }

    /// An older agent does not say whether the container has external access.
    @ParameterizedTest
    @NullSource
    @ValueSource(booleans = false)
    void aContainerWithoutExternalAccessGetsAnInternalNetwork(Boolean external) {
        var placement =
                new Placement(Placement.Kind.OTHER, null, Placement.State.RUNNING, "db", external);

        assertEquals(
                "warren network create --internal web-db && docker network connect --driver-opt warren.allow=web:80 web-db db",
                Placements.unusable("db", placement, "b", false, forClientOn("warren"))
                        .remedies()
                        .getFirst()
                        .command());
    }

    @Test
    void offersNoCommandThatRecreatesAContainerWithoutItsRule() {
        var placement =
                new Placement(
                        Placement.Kind.UNKNOWN, null, Placement.State.ALIAS_MISSING, null, null);

        assertEquals(
                List.of("warren containers"),
                Placements.unusable("db", placement, "b", true, forClientOn("warren"))
                        .remedies()
                        .stream()
                        .map(Remedy::command)
                        .toList());
    }

    @Test
    void olderAndNewerAgentsReadEachOthersReplies() throws IOException {
        var older = new Older(Placement.Kind.OTHER, null);
        var newer =
                new Placement(Placement.Kind.OTHER, null, Placement.State.RESTARTING, null, null);

        assertEquals(older, Message.read(Older.class, newer.json()));
        assertEquals(
                new Placement(Placement.Kind.OTHER, null, null, null, null),
                Message.read(Placement.class, older.json()));
    }

    @ParameterizedTest
    @CsvSource({
        "RESTARTING, docker logs db",
        "STOPPED, docker start db; docker logs db",
        "PAUSED, docker unpause db",
        "ORPHANED, docker restart db",
        "NETWORKING_OFF, ''",
        "RUNNING, docker network connect --driver-opt warren.allow=web:80 warren db",
        "ALIAS_MISSING, docker compose up --detach --no-deps --force-recreate db",
        ", docker inspect db"
    })
    void offersOnlyTheCommandsThatFitTheState(Placement.State state, String commands) {
        var refusal =
                unusable(
                        "db",
                        new Placement(Placement.Kind.OTHER, null, state, null, null),
                        "warren");

        assertEquals(
                commands,
                refusal.remedies().stream()
                        .map(Remedy::command)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining("; ")));
    }

    @Test
    void namesTheContainerThatAnAliasHasFound() {
        var stopped =
                new Placement(
                        Placement.Kind.UNKNOWN, null, Placement.State.STOPPED, "shop-db-1", null);
        var refusal = unusable("db", stopped, "front");

        assertEquals("shop-db-1 is stopped on b", refusal.summary());
        assertEquals("docker start shop-db-1", refusal.remedies().getFirst().command());
    }

    @Test
    void keepsTheNameOfAServiceWhenItsContainerIsConnected() {
        var found =
                new Placement(
                        Placement.Kind.OTHER, null, Placement.State.RUNNING, "shop-db-1", null);

        assertEquals(
                "docker network connect --alias db --driver-opt warren.allow=web:80 warren shop-db-1",
                unusable("db.warren.internal", found, "warren").remedies().getFirst().command());
        assertEquals(
                "warren network create --internal web-shop-db-1 && docker network connect --driver-opt warren.allow=web:80 web-shop-db-1 shop-db-1",
                unusable("shop-db-1", found, "10.100.200.0/24").remedies().getFirst().command());
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, blog-db-1, a",
        "STOPPED, DB, b a",
        "RESTARTING, db, a b",
        "PAUSED, blog-db-1, a b"
    })
    void ranksTheRepliesOfAllNodes(Placement.State onA, String runsOnB, String nodes) {
        Map<String, Placement> replies =
                Map.of(
                        "a", new Placement(Placement.Kind.OTHER, null, onA, "shop-db-1", null),
                        "b",
                                new Placement(
                                        Placement.Kind.OTHER,
                                        null,
                                        Placement.State.RUNNING,
                                        runsOnB,
                                        null));

        assertEquals(
                List.of(nodes.split(" ")),
                Placements.ranked(replies, "db").stream().map(Map.Entry::getKey).toList());
    }
}

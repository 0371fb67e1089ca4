// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// A database on a worker has an unlisted name first, and then a database on an admin gets the same
/// name. The worker's clients must not change data without an operator's choice.
final class UnlistedNameTest extends AdminAndWorker {
    private static final String OWN = "blog-db-1";

    private IpAddress client;

    @BeforeEach
    void startOnTheWorker() throws IOException {
        client = run(worker, "client");
        worker.up(OWN, true);
        hosts.pass(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-db-1", "blog-db-2"})
    void theClientsKeepTheirDataWhenItsContainerIsRecreated(String other) throws IOException {
        admin.up(other, true);
        hosts.pass(3);

        worker.docker.remove(OWN);
        hosts.pass(5);
        assertEquals(Set.of(), worker.resolve(client, "db"));
        worker.restartAgent(hosts.agents);
        hosts.pass(5);
        assertEquals(Set.of(), worker.resolve(client, "db"));

        IpAddress recreated = worker.up(OWN, true);
        hosts.pass(3);
        assertEquals(Set.of(recreated), worker.resolve(client, "db"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_WITHHELD));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-db-1", "blog-db-2"})
    void aPromotionOnTheAdminMovesTheClientsOfARemovedContainer(String other) throws IOException {
        IpAddress later = admin.up(other, true);
        hosts.pass(3);
        worker.docker.remove(OWN);
        hosts.pass(3);
        List<Diagnosis> problems = worker.problems(ProblemCode.NAME_WITHHELD);
        assertEquals(
                List.of("the former clients of blog-db-1 get no address for the name db"),
                problems.stream().map(Diagnosis::summary).toList());
        assertEquals(problems.getFirst().line(), worker.why("client", "db"));

        admin.promote("db");
        hosts.pass(3);

        assertEquals(Set.of(later), worker.resolve(client, "db"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_WITHHELD));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherWorkersDatabaseGetsNoClientsEither(boolean hasLost) throws IOException {
        DockerHost second = add("edge", Workers.rights("db"));
        second.up("blog-db-2", true);
        hosts.pass(3);
        if (hasLost) {
            second.powerOff();
            admin.up("blog-db-3", true);
            hosts.pass(3);
            admin.promote("blog-db-3");
            hosts.pass(3);
        }

        worker.docker.remove(OWN);
        hosts.pass(5);
        assertEquals(Set.of(), worker.resolve(client, "db"));
        IpAddress recreated = worker.up(OWN, true);
        hosts.pass(3);
        assertEquals(Set.of(recreated), worker.resolve(client, "db"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherWorkersForgedClaimNeitherEndsNorProlongsTheProtection(boolean isPromoted)
            throws IOException {
        admin.up("shop-db-1", true);
        DockerHost hostile = add("edge", Workers.rights("db"));
        IpAddress impostor = run(hostile, "impostor");
        var claim =
                new NameClaim(
                        NameClaim.key("db"),
                        0,
                        ServiceId.NONE,
                        NameClaim.Kind.ALL,
                        1L << 34,
                        false);
        forge(hostile, impostor, "db", claim.encode());

        worker.docker.remove(OWN);
        passWithout(hostile, 3);
        if (isPromoted) {
            admin.promote("db");
            passWithout(hostile, 3);
        }

        assertEquals(
                isPromoted ? Set.of(admin.docker.address("shop-db-1")) : Set.of(),
                worker.resolve(client, "db"));
    }

    @Test
    void anUnlistedAliasBesideAListedNameIsNotPromoted() throws IOException {
        admin.runWithData("pg");
        hosts.pass(3);
        worker.runWithData("cache", "pg");
        hosts.pass(3);

        String advice = worker.problems(ProblemCode.NAME_WITHHELD).toString();
        assertTrue(advice.contains("that name in `--names`"), advice);
        assertRefused("does not list that name", () -> worker.promote("cache"));
    }

    @Test
    void anotherWorkerDoesNotTakeThePlaceOfAHiddenAdmin() throws IOException {
        admin.up("blog-db-2", true);
        run(add("edge", Workers.rights("db")), "db");

        worker.docker.remove(OWN);
        hosts.pass(3);

        assertEquals(Set.of(), worker.resolve(client, "db"));
    }

    @Test
    void theNameIsFreeForADatabaseThatStartsAfterTheRemoval() throws IOException {
        worker.docker.remove(OWN);
        hosts.pass(3);

        IpAddress later = admin.up("shop-db-1", true);
        hosts.pass(3);

        assertEquals(Set.of(later), worker.resolve(client, "db"));
    }

    @Test
    void aContainersOwnNameBesideItsListedServiceIsFreedAtOnce() throws IOException {
        worker.up("store-cache-1", true);
        hosts.pass(3);
        IpAddress moved = admin.up("store-cache-1", true);
        hosts.pass(3);
        admin.promote("store-cache-1");
        hosts.pass(3);
        worker.docker.remove("store-cache-1");
        hosts.pass(3);

        assertEquals(Set.of(moved), worker.resolve(client, "store-cache-1"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_WITHHELD));
    }
}

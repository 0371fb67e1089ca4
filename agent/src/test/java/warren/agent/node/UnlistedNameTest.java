// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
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
        assertEquals(
                other.startsWith("blog")
                        ? List.of("this node's clients do not reach the name db on a")
                        : List.of(),
                worker.problems(ProblemCode.NAME_WITHHELD).stream()
                        .map(Diagnosis::summary)
                        .toList());
        String why = worker.why("client", "db");
        assertTrue(why.contains("warren promote"), why);

        admin.promote("db");
        hosts.pass(3);

        assertEquals(Set.of(later), worker.resolve(client, "db"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_WITHHELD));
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
        worker.up("shop-cache-1", true);
        hosts.pass(3);
        IpAddress moved = admin.up("shop-cache-1", true);
        hosts.pass(3);
        admin.promote("shop-cache-1");
        hosts.pass(3);

        worker.docker.remove("shop-cache-1");
        hosts.pass(3);

        assertEquals(Set.of(moved), worker.resolve(client, "shop-cache-1"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_WITHHELD));
    }
}

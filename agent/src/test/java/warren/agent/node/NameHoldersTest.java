// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.Upstream;
import warren.agent.naming.names.Dns;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamedAddress;
import warren.control.AttachRequest;
import warren.control.DataAttachRequest;
import warren.control.DetachRequest;
import warren.control.Diagnosis;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.NodeRequest;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// Containers that keep data under one name, on three agents in memory.
@ExtendWith(FastCurves.class)
class NameHoldersTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private DockerHosts hosts;
    private DockerHost a;
    private DockerHost b;
    private DockerHost c;

    @BeforeEach
    void start() throws IOException {
        hosts = new DockerHosts(directory, 3);
        a = hosts.all.get(0);
        b = hosts.all.get(1);
        c = hosts.all.get(2);
    }

    private void assertLeadsTo(String name, IpAddress... expected) {
        hosts.all.stream()
                .filter(DockerHost::isOn)
                .forEach(it -> assertEquals(Set.of(expected), it.resolve(name), "on " + it));
    }

    /// What a client on 0.3.0 gets, which ignores claims.
    private Set<IpAddress> published(String name) throws IOException {
        return c.agent.components().gossip.names().all().values().stream()
                .flatMap(List::stream)
                .filter(it -> it.name().equals(name))
                .map(NamedAddress::address)
                .collect(Collectors.toSet());
    }

    /// Starts `db` on `a`, and then on `b`.
    private List<IpAddress> startTwo() throws IOException {
        IpAddress first = a.runWithData("db");
        hosts.pass(2);
        IpAddress second = b.runWithData("db");
        hosts.pass(3);
        return List.of(first, second);
    }

    @Test
    void aSecondSetIsWithheldAndReportedOnBothNodes() throws IOException {
        List<IpAddress> db = startTwo();

        assertLeadsTo("db", db.getFirst());
        assertEquals(Set.of(db.getFirst()), published("db"));
        for (DockerHost host : List.of(a, b)) {
            Diagnosis problem = host.problems(ProblemCode.NAME_WITHHELD).getFirst();
            assertEquals("db on b is withheld from the name db", problem.summary());
            assertTrue(problem.remedy().contains("warren promote db"), problem.remedy());
        }
        assertEquals(List.of(), c.problems(ProblemCode.NAME_WITHHELD));
        assertEquals(
                List.of("db a [db] []", "db b [] [db]"),
                c.agent.daemon().call(Routes.CONTAINERS).stream()
                        .map(
                                it ->
                                        it.name()
                                                + " "
                                                + it.node()
                                                + " "
                                                + it.names()
                                                + " "
                                                + it.withheld())
                        .toList());
    }

    @Test
    void whyNamesTheWithheldContainerAndTheCommand() throws IOException {
        startTwo();
        c.up("shop-web-1", false);
        hosts.pass(2);
        assertTrue(c.why("shop-web-1", "db").contains("warren promote db"), "beside a holder");
        assertEquals(
                1, c.agent.daemon().call(Routes.WHY, new WhyRequest(null, "db")).attempts().size());

        a.docker.stop("db");
        hosts.pass(2);
        String report = c.why("shop-web-1", "db");
        assertTrue(
                report.contains("db on b is withheld")
                        && report.contains("start that container on a")
                        && report.contains("warren promote db"),
                report);
    }

    @Test
    void dockersResolverIsNotAskedForAWithheldName() throws IOException {
        startTwo();
        IpAddress client = b.up("shop-web-1", false);
        a.docker.stop("db");
        hosts.pass(2);

        DnsQuery query = DnsQuery.parse(Dns.query("db", "A"), false);
        Upstream docker =
                it ->
                        CompletableFuture.completedFuture(
                                it.respondWithAddresses(List.of(b.docker.address("db"))));
        assertEquals(
                "NXDOMAIN",
                Dns.read(b.agent.host().dns().answer(query, List.of(client), docker).join()));
    }

    @Test
    void aStrayContainerDoesNotTakeTheNameWhileTheHolderReboots() throws IOException {
        a.up("shop-db-1", true);
        hosts.pass(2);
        a.docker.stop("shop-db-1");
        hosts.pass(1);
        a.powerOff();
        hosts.pass(30);
        b.up("shop-db-1", true);
        hosts.pass(5);
        assertLeadsTo("db");

        a.boot(hosts.agents);
        a.docker.start("shop-db-1");
        hosts.pass(30);
        assertLeadsTo("db", a.docker.address("shop-db-1"));
    }

    @Test
    void aWithheldSetStaysWithheldAfterTheHoldersRemovalAndANewSetTakesTheName()
            throws IOException {
        startTwo();
        a.docker.remove("db");
        hosts.pass(3);
        b.powerOff();
        b.boot(hosts.agents);
        hosts.pass(40);
        assertLeadsTo("db");

        IpAddress third = c.runWithData("db");
        hosts.pass(2);
        assertLeadsTo("db", third);
    }

    @Test
    void aSetThatStartsRightAfterTheRemovalGetsTheName() throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        a.docker.remove("db");
        IpAddress moved = b.runWithData("db");
        b.docker.pass(Duration.ZERO);
        assertEquals(
                1, b.problems(ProblemCode.NAME_WITHHELD).size(), "b has not heard of the removal");

        hosts.pass(2);
        assertLeadsTo("db", moved);
    }

    @Test
    void promotingMovesTheNameAndEndsTheFormerHoldersConnections() throws IOException {
        List<IpAddress> db = startTwo();
        assertEquals(
                new Promotion("db", true, List.of("db"), List.of(), List.of("a"), List.of(), true),
                b.promote("db"));
        hosts.pass(2);

        assertLeadsTo("db", db.getLast());
        assertEquals(Set.of(db.getLast()), published("db"));
        assertEquals(List.of(db.getFirst()), a.agent.host().namespaces().resets);
        assertFalse(b.promote("db").changed());
        hosts.pass(60);
        assertEquals(
                3,
                a.agent.host().namespaces().resets.size(),
                "again for clients with a cached address");
        assertEquals(List.of(), b.agent.host().namespaces().resets);
    }

    @Test
    void promotingOnTheWrongNodeNamesTheRightOne() throws IOException {
        startTwo();
        RefusedException refused = assertThrows(RefusedException.class, () -> c.promote("db"));
        assertEquals("run the command on b", refused.problem().remedies().getFirst().text());
    }

    @Test
    void aFormerHolderNeverPublishesTheNameAfterItsBoot() throws IOException {
        IpAddress successor = startTwo().getLast();
        a.powerOff();
        hosts.pass(30);
        b.promote("db");
        hosts.pass(2);
        assertLeadsTo("db", successor);

        a.boot(hosts.agents);
        for (int second = 0; second < 40; second++) {
            hosts.pass(1);
            assertTrue(Set.of(successor).containsAll(a.resolve("db")), "after " + second + " s");
            assertEquals(Set.of(successor), c.resolve("db"));
        }
        assertEquals(Set.of(successor), published("db"));
    }

    @Test
    void aFormerHolderIsWithheldEvenIfItsSuccessorIsGone() throws IOException {
        startTwo();
        hosts.cutOff(a);
        hosts.pass(30);
        b.promote("db");
        b.docker.remove("db");
        hosts.pass(2);
        hosts.agents.unite();
        hosts.pass(40);
        assertLeadsTo("db");
    }

    @Test
    void aForgottenHolderStaysWithheldAfterItsSuccessorsRestartAndRemoval() throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        hosts.cutOff(a);
        hosts.pass(30);
        b.agent.daemon().call(Routes.FORGET, new NodeRequest("a"));
        b.restartAgent(hosts.agents);
        // The restart loses the rumour of `forget`, so b's names differ from c's until c next
        // compares its members with b. Until then, or for 30 s, b claims nothing.
        hosts.pass(31);
        IpAddress successor = b.runWithData("db");
        hosts.pass(2);
        assertEquals(Set.of(successor), b.resolve("db"));
        b.docker.remove("db");
        hosts.agents.unite();
        hosts.pass(90);
        assertLeadsTo("db");
    }

    @Test
    void aNodeThatBootsAloneWaitsThirtySeconds() throws IOException {
        a.runWithData("db");
        IpAddress web = a.up("shop-web-1", false);
        hosts.pass(2);
        hosts.cutOff(a);
        a.powerOff();
        a.boot(hosts.agents);
        hosts.pass(28);
        assertEquals(Set.of(), a.resolve("db"));
        assertEquals(Set.of(web), a.resolve("web"));
        assertTrue(a.why("shop-web-1", "db").contains("waits up to 30 s for a peer"));
        hosts.pass(4);
        assertEquals(Set.of(a.docker.address("db")), a.resolve("db"));

        a.restartAgent(hosts.agents);
        assertEquals(Set.of(a.docker.address("db")), a.resolve("db"), "only a boot makes it wait");
    }

    @Test
    void aStrayOnANodeThatNeverHeardOfTheHolderYields() throws IOException {
        b.powerOff();
        hosts.pass(30);
        IpAddress holder = a.runWithData("db");
        hosts.pass(2);
        hosts.cutOff(b);
        b.boot(hosts.agents);
        b.runWithData("db");
        hosts.pass(40);
        hosts.agents.unite();
        hosts.pass(40);
        assertLeadsTo("db", holder);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForgottenHolderLosesEvenToANodeThatHasNeverKnownIt(boolean joinsLater)
            throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        hosts.cutOff(a);
        hosts.pass(30);
        b.agent.daemon().call(Routes.FORGET, new NodeRequest("a"));
        hosts.pass(5);
        IpAddress replacement = (joinsLater ? hosts.join("d", b) : b).runWithData("db");
        hosts.pass(5);
        hosts.agents.unite();
        hosts.pass(90);
        assertLeadsTo("db", replacement);
        assertEquals(1, a.problems(ProblemCode.NAME_WITHHELD).size());
    }

    @Test
    void theContainersOfOneServiceOnOneNodeAreOneSet() throws IOException {
        IpAddress old = a.up("shop-app-1", true);
        hosts.pass(2);
        b.up("shop-app-1", true);
        hosts.pass(3);
        IpAddress next = a.up("shop-app-2", true);
        hosts.pass(2);
        assertLeadsTo("app", old, next);
        a.docker.remove("shop-app-1");
        hosts.pass(2);
        assertLeadsTo("app", next);
    }

    @Test
    void twoSetsOnOneNodeCompeteToo() throws IOException {
        IpAddress first = a.runWithData("one", "db");
        hosts.pass(1);
        IpAddress second = a.runWithData("two", "db");
        hosts.pass(3);
        assertLeadsTo("db", first);
        assertLeadsTo("two", second);

        assertThrows(RefusedException.class, () -> a.promote("db"));
        a.promote("two");
        hosts.pass(2);
        assertLeadsTo("db", second);
    }

    @Test
    void theLabelMakesReplicasAndItsOppositeProtects() throws IOException {
        IpAddress[] members = {
            a.up("shop-etcd-1", true, DataSet.OPTION, "true"),
            b.up("shop-etcd-1", true, DataSet.OPTION, "true")
        };
        IpAddress cache = a.up("shop-cache-1", false, DataSet.OPTION, "false");
        hosts.pass(2);
        b.up("shop-cache-1", false, DataSet.OPTION, "false");
        hosts.pass(2);
        assertLeadsTo("etcd", members);
        assertLeadsTo("cache", cache);
    }

    @Test
    void aWithheldContainerStillCountsAsAClient() throws IOException {
        IpAddress primary = a.up("shop-db-1", true, AccessRule.OPTION, "db:5432");
        hosts.pass(2);
        IpAddress standby = b.up("shop-db-1", true);
        hosts.pass(3);
        assertLeadsTo("db", primary);
        assertTrue(a.admitted(primary).contains(standby));
    }

    @Test
    void eachProjectKeepsItsOwnDatabaseAndOthersKeepTheFirst() throws IOException {
        IpAddress production = a.up("shop-db-1", true);
        hosts.pass(2);
        IpAddress staging = b.up("staging-db-1", true);
        IpAddress web = c.up("shop-web-1", false);
        IpAddress stagingWeb = c.up("staging-web-1", false);
        hosts.pass(3);
        assertEquals(Set.of(production), c.resolve(web, "db"));
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));
        assertLeadsTo("db", production);
        assertEquals(List.of(), b.problems(ProblemCode.NAME_WITHHELD));

        IpAddress standby = c.runWithData("standby", "db");
        hosts.pass(3);
        assertThrows(RefusedException.class, () -> c.promote("standby"));
        c.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("standby", "shop", false));
        hosts.pass(3);
        assertEquals(Set.of(standby), c.resolve(web, "db"));
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));

        c.docker.remove("standby");
        hosts.pass(3);
        assertLeadsTo("db");
    }

    @Test
    void aPromotedStandbyIsHiddenFromAnotherProjectWhoseDatabaseIsOnItsNode() throws IOException {
        a.up("shop-db-1", true);
        hosts.pass(2);
        IpAddress staging = b.up("staging-db-1", true);
        IpAddress standby = b.runWithData("standby", "db");
        IpAddress web = c.up("shop-web-1", false);
        IpAddress stagingWeb = c.up("staging-web-1", false);
        hosts.pass(3);
        b.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("standby", "shop", false));
        hosts.pass(3);
        assertEquals(Set.of(standby), c.resolve(web, "db"));
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));
        assertLeadsTo("db", standby);

        b.docker.stop("staging-db-1");
        hosts.pass(2);
        assertEquals(Set.of(), c.resolve(stagingWeb, "db"));
        assertThrows(
                RefusedException.class,
                () ->
                        a.agent
                                .daemon()
                                .call(Routes.PROMOTE, new PromoteRequest("db", "staging", false)));
    }

    @Test
    void aProjectNeverReachesADatabaseOutsideComposeInPlaceOfItsOwn() throws IOException {
        IpAddress production = a.runWithData("db");
        hosts.pass(2);
        IpAddress staging = b.up("staging-db-1", true);
        IpAddress stagingWeb = c.up("staging-web-1", false);
        IpAddress temporary = a.up("dev-db-1", false);
        IpAddress devWeb = c.up("dev-web-1", false);
        hosts.pass(3);
        assertEquals(Set.of(), c.resolve(stagingWeb, "db"));
        assertEquals(Set.of(temporary), c.resolve(devWeb, "db"));
        assertTrue(c.why("staging-web-1", "db").contains("warren promote staging-db-1"));
        a.docker.remove("dev-db-1");

        String advice =
                assertThrows(RefusedException.class, () -> b.promote("db")).problem().remedy();
        assertTrue(advice.contains("--project") && advice.contains("--all-clients"), advice);
        b.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("db", "staging", false));
        hosts.pass(3);
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));
        assertLeadsTo("db", production);
        assertEquals(List.of(), a.problems(ProblemCode.NAME_WITHHELD));

        IpAddress standby = c.runWithData("standby", "db");
        hosts.pass(3);
        assertThrows(RefusedException.class, () -> c.promote("standby"));
        c.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("standby", null, true));
        hosts.pass(3);
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));
        b.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("db", null, false));
        b.docker.remove("staging-db-1");
        hosts.pass(3);
        assertLeadsTo("db", standby);
    }

    @Test
    void aComposeServiceReplacesADatabaseOutsideComposeForAllClients() throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        IpAddress successor = b.up("shop-db-1", true);
        hosts.pass(3);
        b.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("db", null, true));
        hosts.pass(3);
        assertLeadsTo("db", successor);
    }

    @Test
    void aWithheldSetStaysWithheldInANewMembership() throws IOException {
        attach(a);
        hosts.pass(2);
        attach(b);
        hosts.pass(3);
        b.promote("db");
        hosts.pass(3);
        for (DockerHost host : List.of(a, b)) {
            host.agent.daemon().call(Routes.LEAVE, new LeaveRequest(true));
        }
        IpAddress current = null;
        for (DockerHost host : List.of(a, b)) {
            String token = c.agent.daemon().call(Routes.TOKEN).token();
            host.agent.join(new JoinRequest(token, host.toString(), List.of(), false, null, null));
            hosts.agents.pass(Duration.ofSeconds(10));
            current = attach(host);
            hosts.agents.pass(Duration.ofSeconds(5));
        }
        assertLeadsTo("db", current);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecreatedStandbyKeepsItsPlaceInItsProject(boolean primaryRemains) throws IOException {
        IpAddress staging = a.up("staging-db-1", true);
        hosts.pass(2);
        a.up("shop-db-1", true);
        b.runWithData("standby", "db");
        IpAddress web = c.up("shop-web-1", false);
        IpAddress stagingWeb = c.up("staging-web-1", false);
        hosts.pass(3);
        b.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("standby", "shop", false));
        hosts.pass(3);
        if (!primaryRemains) {
            a.docker.remove("shop-db-1");
        }
        b.docker.remove("standby");
        hosts.pass(5);
        b.restartAgent(hosts.agents);
        hosts.pass(10);
        IpAddress standby = b.runWithData("standby", "db");
        hosts.pass(3);
        assertEquals(Set.of(standby), c.resolve(web, "db"));
        assertEquals(Set.of(staging), c.resolve(stagingWeb, "db"));
        assertLeadsTo("db", staging);
    }

    @Test
    void aHolderOutsideComposeCanTakeThePlaceOfAProjectsService() throws IOException {
        IpAddress holder = a.runWithData("db");
        hosts.pass(2);
        b.up("shop-db-1", true);
        IpAddress web = c.up("shop-web-1", false);
        hosts.pass(3);
        assertTrue(
                a.agent
                        .daemon()
                        .call(Routes.PROMOTE, new PromoteRequest("db", "shop", false))
                        .changed());
        hosts.pass(2);
        assertEquals(Set.of(holder), c.resolve(web, "db"));
        assertLeadsTo("db", holder);
    }

    @Test
    void recreatingBothProjectsDoesNotMoveTheOtherClients() throws IOException {
        a.up("shop-db-1", true);
        hosts.pass(2);
        b.up("staging-db-1", true);
        hosts.pass(3);
        a.docker.remove("shop-db-1");
        b.docker.remove("staging-db-1");
        hosts.pass(3);
        b.up("staging-db-1", true);
        hosts.pass(3);
        assertLeadsTo("db");
        IpAddress production = a.up("shop-db-1", true);
        hosts.pass(3);
        assertLeadsTo("db", production);
    }

    @Test
    void aProjectWhoseDatabaseWasOnAForgottenNodeDoesNotReachAnother() throws IOException {
        b.up("staging-db-1", true);
        hosts.pass(2);
        a.up("shop-db-1", true);
        IpAddress web = c.up("shop-web-1", false);
        hosts.pass(3);
        a.powerOff();
        hosts.pass(30);
        b.agent.daemon().call(Routes.FORGET, new NodeRequest("a"));
        hosts.pass(5);
        assertEquals(Set.of(), c.resolve(web, "db"));
        assertTrue(c.why("shop-web-1", "db").contains("its own Compose project"));
        IpAddress successor = b.up("shop-db-1", true);
        hosts.pass(3);
        assertEquals(Set.of(successor), c.resolve(web, "db"));
    }

    @Test
    void aHolderThatWasRemovedWhileItsAgentWasStoppedFreesItsName() throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        a.docker.removeWithoutDriver("db");
        a.restartAgent(hosts.agents);
        hosts.pass(10);
        IpAddress next = b.runWithData("db");
        hosts.pass(3);
        assertLeadsTo("db", next);
    }

    @Test
    void doctorAcceptsAContainerWhoseNameLeadsNowhere() throws IOException {
        startTwo();
        a.docker.stop("db");
        hosts.pass(2);
        String report = b.agent.daemon().call(Routes.DOCTOR).jsonText();
        assertTrue(report.contains("over UDP and TCP"), report);
    }

    @Test
    void containersThatSharedANameAtTheUpgradeKeepItUntilTheyAreRecreated() throws IOException {
        IpAddress first = a.up("shop-db-1", true);
        IpAddress second = b.up("shop-db-1", true);
        hosts.pass(3);
        hosts.upgrade(a, b);
        assertLeadsTo("db", first, second);
        assertTrue(
                a.problems(ProblemCode.NAME_SHARED)
                        .getFirst()
                        .remedy()
                        .contains("warren.replica=true"));

        b.powerOff();
        b.boot(hosts.agents);
        hosts.pass(20);
        assertLeadsTo("db", first, b.docker.address("shop-db-1"));

        b.docker.stop("shop-db-1");
        b.up("shop-db-2", true);
        b.docker.remove("shop-db-1");
        hosts.pass(3);
        assertLeadsTo("db", first);
        assertEquals(List.of(), a.problems(ProblemCode.NAME_SHARED));
    }

    @Test
    void projectsThatSharedANameAtTheUpgradeAreReportedUntilOneIsPromoted() throws IOException {
        IpAddress production = a.up("shop-db-1", true);
        b.up("staging-db-1", true);
        hosts.pass(3);
        hosts.upgrade(a, b);
        assertLeadsTo("db");
        assertEquals(1, a.problems(ProblemCode.NAME_SHARED).size());

        a.agent.daemon().call(Routes.PROMOTE, new PromoteRequest("db", null, true));
        hosts.pass(2);
        assertLeadsTo("db", production);
        assertEquals(List.of(), b.problems(ProblemCode.NAME_SHARED));
    }

    @Test
    void onlyAnExplicitRequestMovesTheClientsOutsideBothProjects() throws IOException {
        IpAddress staging = b.up("staging-db-1", true);
        hosts.pass(2);
        IpAddress production = a.up("shop-db-1", true);
        hosts.pass(3);
        assertEquals(List.of("db"), a.promote("db").projectOnly());
        hosts.pass(2);
        assertLeadsTo("db", staging);
        assertThrows(
                RefusedException.class,
                () ->
                        a.agent
                                .daemon()
                                .call(Routes.PROMOTE, new PromoteRequest("db", "shpo", true)));

        assertTrue(
                a.agent
                        .daemon()
                        .call(Routes.PROMOTE, new PromoteRequest("db", null, true))
                        .changed());
        hosts.pass(2);
        assertLeadsTo("db", production);

        a.docker.remove("shop-db-1");
        hosts.pass(2);
        assertFalse(b.promote("db").changed());
        hosts.pass(2);
        assertLeadsTo("db");
    }

    @Test
    void aStandbyNeverTakesThePlaceOfAnotherProjectsDatabase() throws IOException {
        a.up("shop-db-1", true);
        hosts.pass(2);
        b.up("staging-db-1", true);
        c.runWithData("standby", "db");
        hosts.pass(3);
        a.docker.remove("shop-db-1");
        hosts.pass(2);
        String advice =
                assertThrows(RefusedException.class, () -> c.promote("standby")).problem().remedy();
        assertTrue(advice.contains("--project"), advice);
    }

    @Test
    void aProjectWithoutDataKeepsItsOwnServiceBesideOtherProjectsData() throws IOException {
        a.up("shop-db-1", true);
        hosts.pass(2);
        IpAddress standby = c.runWithData("standby", "db");
        hosts.pass(3);
        c.promote("standby");
        b.up("staging-db-1", true);
        IpAddress temporary = b.up("dev-db-1", false);
        IpAddress client = a.up("dev-web-1", false);
        IpAddress web = a.up("shop-web-1", false);
        hosts.pass(3);
        assertEquals(Set.of(temporary), a.resolve(client, "db"));
        assertEquals(Set.of(standby), a.resolve(web, "db"));
    }

    @Test
    void aBackupOfAStoppedDatabaseDoesNotReleaseItsName() throws IOException {
        a.runWithData("db", "sql");
        hosts.pass(2);
        a.docker.stop("db");
        a.docker.run("backup", Map.of(), List.of(), "volume-db");
        hosts.pass(2);
        b.runWithData("db", "sql");
        hosts.pass(3);
        assertLeadsTo("db");
        assertLeadsTo("sql");
    }

    @Test
    void aRenamedContainerLeavesItsNameToNewData() throws IOException {
        a.runWithData("db");
        hosts.pass(2);
        a.docker.stop("db");
        a.docker.rename("db", "old");
        hosts.pass(2);
        IpAddress next = b.runWithData("db");
        hosts.pass(3);
        assertLeadsTo("db", next);
    }

    @Test
    void aLostFileDoesNotLetAWithheldSetTakeTheName() throws IOException {
        IpAddress holder = startTwo().getFirst();
        for (DockerHost host : List.of(b, a)) {
            host.agent.daemon().close();
            Files.writeString(host.agent.file(NodeFiles.NAME_CLAIMS), "{");
            host.restartAgent(hosts.agents);
            hosts.pass(10);
            assertLeadsTo("db", holder);
        }
    }

    @Test
    void aNamespaceKeepsItsNameUntilItIsDetached() throws IOException {
        IpAddress first = attach(a);
        hosts.pass(2);
        attach(b);
        hosts.pass(3);
        assertLeadsTo("db", first);

        a.agent.daemon().call(Routes.DETACH, new DetachRequest("db"));
        hosts.pass(2);
        IpAddress third = attach(c);
        hosts.pass(2);
        assertLeadsTo("db", third);
    }

    private static IpAddress attach(DockerHost host) throws IOException {
        host.agent.host().containers().add("/run/netns/db", 1);
        var request =
                new DataAttachRequest(new AttachRequest("db", "/run/netns/db", null, null), null);
        return IpAddress.parse(
                host.agent.daemon().call(Routes.ATTACH_WITH_DATA, request).address());
    }
}

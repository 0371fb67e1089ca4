// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.NodeRequest;
import warren.control.PromoteRequest;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.net.IpAddress;

/// Which container holds a name if a worker claims that name too.
final class WorkerHoldersTest extends AdminAndWorker {
    @ParameterizedTest
    @ValueSource(strings = {"db", "cache"})
    void noClaimDisplacesAnAdminsContainer(String name) throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress holder = admin.up("blog-" + name + "-1", true);
        IpAddress own = run(worker, "proxy");
        var claim =
                new NameClaim(
                        NameClaim.key(name),
                        0,
                        ServiceId.hashed("shop", name),
                        NameClaim.Kind.ALL,
                        1L << 34,
                        false);
        forge(own, name, "shop-" + name + "-1", claim.encode());
        admin.docker.pass(Duration.ofSeconds(1));
        assertEquals(Set.of(holder), admin.resolve(client, name));

        assertEquals(Set.of(holder), admin.resolve(name));
        forge(own, name);
        assertEquals(Set.of(holder), admin.resolve(name));
    }

    @Test
    void noClaimDisplacesAContainerFromBeforeTheUpgradeWhenItIsRecreated() throws IOException {
        admin.runWithData("cache");
        hosts.pass(3);
        hosts.upgrade(admin);
        var claim =
                new NameClaim(
                        NameClaim.key("cache"),
                        0,
                        ServiceId.NONE,
                        NameClaim.Kind.ALL,
                        1L << 34,
                        false);
        forge(run(worker, "proxy"), "cache", claim.encode());

        admin.docker.remove("cache");
        IpAddress recreated = admin.runWithData("cache");
        admin.docker.pass(Duration.ofSeconds(1));
        assertEquals(Set.of(recreated), admin.resolve("cache"));
    }

    @Test
    void aClaimWithTheHighestPriorityDoesNotKeepAdminsFromPromoting() throws IOException {
        DockerHost office = hosts.join("office", admin);
        admin.runWithData("cache");
        hosts.pass(3);
        IpAddress second = office.runWithData("cache");
        var claim =
                new NameClaim(
                        NameClaim.key("cache"),
                        0,
                        ServiceId.NONE,
                        NameClaim.Kind.ALL,
                        (1L << 35) - 1,
                        false);
        forge(run(worker, "proxy"), claim.encode());
        for (DockerHost next : List.of(office, admin, office)) {
            next.promote("cache");
            for (int i = 0; i < 4; i++) {
                hosts.agents.pass(Duration.ofSeconds(1));
                admin.docker.pass(Duration.ofSeconds(1));
                office.docker.pass(Duration.ofSeconds(1));
            }
            assertEquals(
                    Set.of(next == office ? second : admin.docker.address("cache")),
                    admin.resolve("cache"));
        }
    }

    @Test
    void aClaimBlocksNoUnlistedName() throws IOException {
        worker.runWithData("db");
        hosts.pass(3);
        IpAddress db = admin.runWithData("db");
        hosts.pass(3);

        assertEquals(Set.of(db), admin.resolve("db"));
        assertEquals(List.of(), admin.problems(ProblemCode.NAME_WITHHELD));
    }

    @Test
    void onlyAnAdminTakesAListedNameFromTheOtherRole() throws IOException {
        IpAddress first = worker.runWithData("cache");
        hosts.pass(3);
        IpAddress second = admin.runWithData("cache");
        hosts.pass(3);
        assertEquals(Set.of(first), admin.resolve("cache"));

        admin.promote("cache");
        hosts.pass(3);
        assertRefused(
                "a container on the admin a holds the name cache", () -> worker.promote("cache"));
        assertEquals(Set.of(second), admin.resolve("cache"));
        assertEquals(Set.of(second), worker.resolve("cache"));
    }

    @Test
    void aWorkerReplacesAnAdminsDataOnlyAfterThatAdminsEviction() throws IOException {
        DockerHost office = hosts.join("office", admin);
        office.runWithData("cache");
        hosts.pass(3);
        office.powerOff();
        hosts.pass(30);
        admin.agent.daemon().call(Routes.FORGET, new NodeRequest("office"));
        hosts.pass(10);
        IpAddress standby = worker.runWithData("standby", "cache");
        hosts.pass(40);
        assertEquals(Set.of(), admin.resolve("cache"));
        assertRefused("warren evict", () -> worker.promote("standby"));

        admin.agent
                .daemon()
                .call(Routes.EVICT, new NodeRequest(office.agent.saved().own().id().toString()));
        hosts.pass(20);
        worker.promote("standby");
        hosts.pass(3);
        assertEquals(Set.of(standby), admin.resolve("cache"));
    }

    @Test
    void anUnlistedNameKeepsLeadingToTheWorkersEarlierDataAndIsReported() throws IOException {
        IpAddress own = worker.runWithData("pg");
        hosts.pass(3);
        IpAddress later = admin.runWithData("pg");
        hosts.pass(3);

        assertEquals(Set.of(own), worker.resolve("pg"));
        assertEquals(Set.of(later), admin.resolve("pg"));
        assertEquals(
                List.of("pg shares the name pg with other data on a"),
                worker.problems(ProblemCode.NAME_SHARED).stream().map(Diagnosis::summary).toList());

        run(worker, "client");
        WhyResult why = worker.agent.daemon().call(Routes.WHY, new WhyRequest("client", "pg"));
        assertTrue(ProblemCode.NAME_SHARED.isIn(why.others()), why::jsonText);

        admin.docker.remove("pg");
        hosts.pass(3);
        assertEquals(Set.of(own), worker.resolve("pg"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_SHARED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStrayCopyWithAnUnlistedNameGetsNoClients(boolean isInProject) throws IOException {
        IpAddress holder = admin.up("shop-db-1", true);
        IpAddress client = worker.up("shop-proxy-1", false);
        hosts.pass(3);
        String copy = isInProject ? "shop-db-1" : "copy";
        var _ = isInProject ? worker.up(copy, true) : worker.runWithData(copy, "db");
        hosts.pass(3);

        assertEquals(Set.of(holder), worker.resolve(client, "db"));
        for (String advice :
                List.of(
                        worker.problems(ProblemCode.NAME_WITHHELD).toString(),
                        worker.why("shop-proxy-1", "db"))) {
            assertTrue(
                    advice.contains("which the invitation of the worker vps does not list"),
                    advice);
            assertFalse(advice.contains("warren promote"), advice);
        }
        assertRefused("does not list that name", () -> worker.promote(copy));
    }

    @Test
    void anotherProjectOnAWorkerHasItsOwnDataUnderAnUnlistedName() throws IOException {
        IpAddress shop = admin.up("shop-db-1", true);
        hosts.pass(3);
        IpAddress client = worker.up("blog-web-1", false);
        IpAddress blog = worker.up("blog-db-1", true);
        hosts.pass(3);

        assertEquals(Set.of(blog), worker.resolve(client, "db"));
        assertEquals(Set.of(shop), worker.resolve("db"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_SHARED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerIsToldThatAnotherProjectOnAnAdminHoldsItsListedName(boolean isForgotten)
            throws IOException {
        DockerHost office = hosts.join("office", admin);
        office.up("crm-cache-1", true);
        hosts.pass(3);
        worker.up("wiki-cache-1", true);
        if (isForgotten) {
            office.powerOff();
            hosts.pass(30);
            admin.agent.daemon().call(Routes.FORGET, new NodeRequest("office"));
        }
        hosts.pass(10);

        String advice = worker.problems(ProblemCode.NAME_WITHHELD).toString();
        assertTrue(advice.contains("a container on the admin office holds the name"), advice);
        assertRefused(
                "a container on the admin office holds the name",
                () -> worker.promote("wiki-cache-1"));
    }

    @Test
    void aStandbyOnAWorkerTakesThePlaceOfTheRemovedPrimary() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress local = worker.up("shop-proxy-1", false);
        admin.up("shop-cache-1", true);
        hosts.pass(3);
        IpAddress standby = worker.runWithData("standby", "cache");
        hosts.pass(5);
        admin.docker.remove("shop-cache-1");
        hosts.pass(5);
        worker.promote("standby");
        hosts.pass(3);

        admin.up("shop-cache-1", true);
        hosts.pass(5);

        assertEquals(Set.of(standby), admin.resolve(client, "cache"));
        assertEquals(Set.of(standby), worker.resolve(local, "cache"));
        assertEquals(Set.of(standby), admin.resolve("cache"));
    }

    @Test
    void aPromotionOnAWorkerSurvivesAPowerCutThatLeavesOldClaimsOnDisk() throws IOException {
        admin.runWithData("cache");
        hosts.pass(3);
        worker.runWithData("standby", "cache");
        hosts.pass(120);
        byte[] stale = Files.readAllBytes(worker.agent.file(NodeFiles.NAMES));
        admin.docker.remove("cache");
        hosts.pass(2);
        worker.promote("standby");

        worker.powerOff();
        Files.write(worker.agent.file(NodeFiles.NAMES), stale);
        worker.boot(hosts.agents);
        hosts.pass(40);

        assertEquals(Set.of(worker.docker.address("standby")), admin.resolve("cache"));
    }

    @Test
    void aServiceMovesToAWorkerOnceTheAdminsContainerIsRemoved() throws IOException {
        admin.up("store-cache-1", true);
        hosts.pass(3);
        IpAddress moved = worker.up("store-cache-1", true);
        hosts.pass(5);
        assertRefused("remove that container first", () -> worker.promote("store-cache-1"));

        admin.docker.remove("store-cache-1");
        hosts.pass(3);
        worker.promote("store-cache-1");
        hosts.pass(3);
        admin.up("store-cache-1", true);
        hosts.pass(5);

        assertEquals(Set.of(moved), admin.resolve("cache"));
        assertEquals(List.of(), worker.problems(ProblemCode.NAME_SHARED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkersClientKeepsItsDataWhenAnotherProjectStartsOnAnAdmin(boolean hasRunBefore)
            throws IOException {
        if (hasRunBefore) {
            admin.up("shop-db-1", true);
            hosts.pass(3);
            admin.docker.remove("shop-db-1");
            hosts.pass(3);
        }
        IpAddress client = run(worker, "client");
        IpAddress blog = worker.up("blog-db-1", true);
        hosts.pass(3);
        admin.up("shop-db-1", true);
        hosts.pass(5);

        assertEquals(Set.of(blog), worker.resolve(client, "db"));
    }

    @Test
    void aStrayContainerOnAnAdminLeavesAWorkersDatabaseToItsProject() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress holder = worker.up("shop-cache-1", true);
        hosts.pass(3);
        admin.up("shop-cache-1", true);
        hosts.pass(3);

        assertEquals(Set.of(holder), admin.resolve(client, "cache"));
        assertEquals(
                List.of(),
                worker.problems(ProblemCode.NAME_WITHHELD).stream()
                        .filter(it -> it.summary().contains("on vps"))
                        .toList());
    }

    @Test
    void noClaimBringsBackAnAdminsOldData() throws IOException {
        DockerHost office = hosts.join("office", admin);
        IpAddress old = office.runWithData("cache");
        IpAddress own = run(worker, "proxy");
        hosts.cutOff(office);
        hosts.pass(30);
        admin.runWithData("cache");
        hosts.pass(3);
        admin.promote("cache");
        admin.docker.remove("cache");
        hosts.pass(1);
        forge(own, claim(ServiceId.NONE, 1L << 34));
        admin.docker.pass(Duration.ofSeconds(1));
        hosts.agents.unite();
        passOnAdmins(40);

        assertFalse(admin.resolve("cache").contains(old));
    }

    @Test
    void aPromotionAdoptsNoOtherServiceFromAWorkersClaim() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress db = admin.up("common-db-1", false);
        forge(run(worker, "proxy"), claim(ServiceId.hashed("shop", "db"), 5));
        admin.runWithData("cache");
        admin.docker.pass(Duration.ofSeconds(1));
        admin.promote("cache");
        passOnAdmins(3);

        assertEquals(Set.of(db), admin.resolve(client, "db"));
    }

    @Test
    void stagingDataOnAWorkerStaysWithheldAndUnprivileged() throws IOException {
        IpAddress store = admin.up("blog-store-1", false);
        IpAddress holder = admin.up("blog-cache-1", true);
        hosts.pass(3);
        worker.up("staging-cache-1", true);
        hosts.pass(3);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("store", "cache", null));
        hosts.pass(3);

        assertEquals(Set.of(holder), admin.admitted(store));
        assertRefused(
                "a container on the admin a holds the name cache",
                () -> worker.promote("staging-cache-1"));
    }

    @Test
    void promotingStagingDoesNotGiveItTheClientsOfAWorkersDatabase() throws IOException {
        worker.up("shop-cache-1", true);
        hosts.pass(3);
        admin.up("staging-cache-1", true);
        hosts.pass(3);

        assertRefused(
                "a container on a worker holds the name cache",
                () -> admin.promote("staging-cache-1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-cache-1", "staging-cache-2", "cache"})
    void theAdvisedPromotionWorksIfAWorkerHoldsTheName(String holder) throws IOException {
        var _ = holder.contains("-") ? worker.up(holder, true) : worker.runWithData(holder);
        hosts.pass(3);
        IpAddress staging = admin.up("staging-cache-1", true);
        run(admin, "client");
        boolean isUnrelated = !holder.startsWith("staging");
        String command = "warren promote staging-cache-1" + (isUnrelated ? " --all-clients" : "");

        for (DockerHost host : List.of(admin, worker)) {
            assertEquals(
                    List.of(command),
                    host.problems(ProblemCode.NAME_WITHHELD).stream()
                            .flatMap(it -> it.remedies().stream())
                            .flatMap(it -> Stream.ofNullable(it.command()))
                            .toList());
        }
        String why = admin.why("client", "cache");
        assertTrue(why.contains("`" + command + "`"), why);
        admin.agent
                .daemon()
                .call(Routes.PROMOTE, new PromoteRequest("staging-cache-1", null, isUnrelated));
        hosts.pass(3);
        assertEquals(Set.of(staging), admin.resolve("cache"));
    }

    @Test
    void anAliasOnAWorkerKeepsItsClientsWhenStagingIsPromoted() throws IOException {
        for (DockerHost host : List.of(worker, admin)) {
            String project = host == worker ? "shop" : "staging";
            host.docker.run(
                    project + "-redis-1",
                    DockerHost.compose(project, "redis"),
                    List.of("redis", "cache"),
                    "volume-" + project);
            hosts.pass(3);
        }

        assertRefused(
                "a container on a worker holds the name cache",
                () -> admin.promote("staging-redis-1"));
    }

    @Test
    void aProjectGetsNoSeparateClaimBesideAWorkersDatabase() throws IOException {
        worker.runWithData("cache");
        hosts.pass(3);
        admin.up("shop-cache-1", true);
        hosts.pass(3);

        for (String project : Arrays.asList(null, "shop")) {
            assertRefused(
                    "a container on a worker holds the name cache",
                    () ->
                            admin.agent
                                    .daemon()
                                    .call(
                                            Routes.PROMOTE,
                                            new PromoteRequest("shop-cache-1", project, false)));
        }
    }

    @Test
    void aWorkerDoesNotChooseTheProjectOfAPromotedContainer() throws IOException {
        IpAddress client = admin.up("blog-web-1", false);
        IpAddress own = admin.up("blog-cache-1", false);
        forge(run(worker, "proxy"), claim(ServiceId.hashed("blog", "cache"), 5));
        admin.runWithData("cache");
        passOnAdmins(3);

        admin.promote("cache");
        passOnAdmins(3);

        assertEquals(Set.of(own), admin.resolve(client, "cache"));
    }

    @Test
    void aLosingClaimDoesNotFailARepeatedPromotion() throws IOException {
        IpAddress own = run(worker, "proxy");
        IpAddress holder = admin.up("shop-cache-1", true);
        hosts.pass(3);
        forge(own, claim(ServiceId.hashed("other", "cache"), 5));
        passOnAdmins(2);

        admin.promote("shop-cache-1");

        assertEquals(Set.of(holder), admin.resolve("cache"));
    }

    @Test
    void noClaimLetsAForgottenAdminsOldDataReturn() throws IOException {
        DockerHost office = hosts.join("office", admin);
        office.runWithData("cache");
        IpAddress own = run(worker, "proxy");
        office.powerOff();
        hosts.pass(30);
        admin.agent.daemon().call(Routes.FORGET, new NodeRequest("office"));
        admin.runWithData("cache");
        hosts.pass(10);
        admin.promote("cache");
        hosts.pass(3);
        forge(own, claim(ServiceId.NONE, 1L << 34));
        admin.docker.remove("cache");
        passOnAdmins(5);
        IpAddress recreated = admin.runWithData("cache");
        passOnAdmins(5);

        office.boot(hosts.agents);
        passOnAdmins(60);

        assertEquals(Set.of(recreated), admin.resolve("cache"));
    }

    @Test
    void aWorkerMovesAnUnlistedNameBetweenItsOwnContainers() throws IOException {
        worker.runWithData("pg");
        hosts.pass(3);
        IpAddress standby = worker.runWithData("standby", "pg");
        hosts.pass(5);
        worker.docker.remove("pg");
        hosts.pass(5);

        worker.promote("standby");
        hosts.pass(1);

        assertEquals(Set.of(standby), worker.resolve("pg"));
    }

    @Test
    void aLosingClaimDoesNotConfineARecreatedDatabaseToItsProject() throws IOException {
        IpAddress own = run(worker, "proxy");
        admin.up("shop-cache-1", true);
        hosts.pass(3);
        forge(own, claim(ServiceId.hashed("other", "cache"), 5));
        admin.docker.remove("shop-cache-1");
        passOnAdmins(3);

        IpAddress recreated = admin.up("shop-cache-1", true);
        passOnAdmins(3);

        assertEquals(Set.of(recreated), admin.resolve("cache"));
    }

    @Test
    void noClaimMakesARemovedStandbyLoseItsProject() throws IOException {
        IpAddress own = run(worker, "proxy");
        IpAddress client = admin.up("shop-web-1", false);
        admin.up("shop-cache-1", true);
        hosts.pass(3);
        admin.runWithData("standby", "cache");
        hosts.pass(3);
        admin.promote("standby");
        hosts.pass(3);
        admin.docker.remove("standby");
        forge(own, claim(ServiceId.NONE, 1L << 34));
        passOnAdmins(3);
        forge(own, "proxy");

        IpAddress recreated = admin.runWithData("standby", "cache");
        passOnAdmins(3);

        assertEquals(Set.of(recreated), admin.resolve(client, "cache"));
    }

    @Test
    void aStandbyAdoptsNoOtherServiceOfItsProjectFromAWorkersClaim() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress db = admin.up("common-db-1", false);
        forge(run(worker, "proxy"), claim(ServiceId.hashed("shop", "db"), 5));
        admin.docker.run(
                "shop-standby-1",
                DockerHost.compose("shop", "standby"),
                List.of("standby", "cache"),
                "volume");
        passOnAdmins(3);

        admin.promote("shop-standby-1");
        passOnAdmins(3);

        assertEquals(Set.of(db), admin.resolve(client, "db"));
    }

    @Test
    void promotingAWorkerExplainsHowToChangeItsRole() {
        for (DockerHost host : List.of(admin, worker)) {
            assertRefused("make the node vps an admin, evict it", () -> host.promote("vps"));
        }
    }
}

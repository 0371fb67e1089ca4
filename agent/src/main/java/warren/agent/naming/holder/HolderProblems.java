// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.DataSet;
import warren.control.Diagnosis;
import warren.control.WorkerRights;
import warren.control.text.NameList;
import warren.control.text.ShellText;

/// The text of the problems with names that two sets of data have. Pure.
public final class HolderProblems {
    private static final int SHOWN = 3;
    private static final String ONE_HOLDER = "a worker's name has one holder in all projects";

    private HolderProblems() {}

    /// The set that holds a name.
    ///
    /// @param nodes more than one if several Compose projects have the name
    /// @param obstacle to promoting the withheld container
    public record Holder(List<String> nodes, boolean isRunning, Obstacle obstacle) {}

    /// @param holder null if no set holds the names
    public static Diagnosis withheld(
            String container, String node, Set<String> names, @Nullable Holder holder) {
        Diagnosis problem =
                ProblemCode.NAME_WITHHELD.of(
                        "%s on %s is withheld from %s".formatted(container, node, text(names)));
        if (holder == null) {
            return problem.because(
                            "%s keeps data, and no container holds its name now"
                                    .formatted(container))
                    .because(
                            "a container that was withheld once may have outdated data, and after a boot its node first waits up to 30 s for a peer")
                    .fix("if its data is current, promote it on " + node, promote(container));
        }
        String where = NameList.all(holder.nodes);
        String remove =
                "if %s was started by mistake or is an unrelated database, remove or rename it"
                        .formatted(container);
        return switch (holder.obstacle) {
            case NONE -> promotable(problem, container, node, where, holder.isRunning);
            case OTHER_CLIENTS ->
                    problem.because(
                                    "a container on the worker %s holds the name for other clients, and %s"
                                            .formatted(where, ONE_HOLDER))
                            .fix(remove)
                            .fix(
                                    "to replace that container for all clients, promote %s on %s"
                                            .formatted(container, node),
                                    promote(container) + " --all-clients");
            case HELD_BY_ADMIN ->
                    problem.because(
                                    "a container on the admin %s holds the name, and a worker cannot take a name from an admin"
                                            .formatted(where))
                            .fix(remove)
                            .fix(
                                    "to move the name, remove the container on %s, or evict that node if it is gone, and run `%s` on %s"
                                            .formatted(where, promote(container), node))
                            .fix(replicas());
            case UNLISTED ->
                    problem.because(
                                    "a container on %s holds the name, which the invitation of the worker %s does not list"
                                            .formatted(where, node))
                            .fix(remove)
                            .fix(
                                    "to move the name, first "
                                            + WorkerRights.howToChange(
                                                    node, "that name in `--names`"))
                            .fix(replicas());
        };
    }

    private static Diagnosis promotable(
            Diagnosis problem, String container, String node, String where, boolean isRunning) {
        if (!isRunning) {
            return problem.because(
                            "a container on %s holds the name but is not running, and %s keeps other data"
                                    .formatted(where, container))
                    .fix("start that container on " + where + ", if it still exists")
                    .fix(
                            "if %s has the current data, promote it on %s"
                                    .formatted(container, node),
                            promote(container));
        }
        return problem.because(
                        "a container on %s holds the name, and %s keeps other data"
                                .formatted(where, container))
                .fix(
                        "if %s on %s was started by mistake or has outdated data, remove it"
                                .formatted(container, node))
                .fix(
                        "to send the clients to its data instead, promote it on " + node,
                        promote(container))
                .fix(replicas());
    }

    /// A problem from [#withheld] in one line, for a report about a connection that works.
    public static String note(Diagnosis withheld) {
        return withheld.summary()
                + ", because it keeps other data"
                + withheld.remedies().stream()
                        .filter(it -> it.command() != null)
                        .map(
                                it ->
                                        "; to move the name there, run `"
                                                + it.command()
                                                + "` on that node")
                        .collect(Collectors.joining());
    }

    /// @param others the nodes of the other containers
    public static Diagnosis shared(
            String container, String node, Set<String> names, List<String> others) {
        return sharing(container, names, others)
                .because(
                        "these containers had the name before the upgrade, and each keeps it until it is recreated")
                .fix(replicas())
                .fix(
                        "if only %s on %s has the right data, promote it there"
                                .formatted(container, node),
                        promote(container));
    }

    /// @param older the nodes on 0.3.0
    public static Diagnosis sharedWithOlderNode(
            String container, Set<String> names, List<String> older) {
        String nodes = NameList.of(older, SHOWN);
        return ProblemCode.NAME_SHARED
                .of(
                        "%s holds %s, but so does a container on %s"
                                .formatted(container, text(names), nodes))
                .because(
                        "version 0.3.0 cannot withhold a name, so clients on that version reach both containers")
                .fix("stop that container, or upgrade " + nodes)
                .fix(replicas());
    }

    /// For a name that a worker's container had before a container on another node, which could not
    /// know that.
    public static Diagnosis sharedUnlisted(
            String container, Set<String> names, List<String> others) {
        return sharing(container, names, others)
                .because(
                        "this worker's invitation does not list the name, so this node's clients and those on other nodes reach different data")
                .fix(
                        "remove or rename the container that has the wrong data. After removing "
                                + container
                                + ", run `warren promote` for the other container on its node")
                .fix(replicas());
    }

    /// What follows [#sharedUnlisted] once the worker's container is removed.
    public static Diagnosis hiddenByRemoved(
            String container, Set<String> names, List<String> others) {
        String where = NameList.of(others, SHOWN);
        return ProblemCode.NAME_WITHHELD
                .of(
                        "the former clients of %s get no address for %s"
                                .formatted(container, text(names)))
                .because(
                        "%s was removed or renamed, and the container on %s keeps other data"
                                .formatted(container, where))
                .fix(
                        "if they need the data of %s, create that container again"
                                .formatted(container))
                .fix(
                        "to send them to the other data, promote its container on "
                                + where
                                + ", even if it already holds the name there",
                        promote(names.iterator().next()));
    }

    private static Diagnosis sharing(String container, Set<String> names, List<String> others) {
        return ProblemCode.NAME_SHARED.of(
                "%s shares %s with other data on %s"
                        .formatted(container, text(names), NameList.of(others, SHOWN)));
    }

    public static Diagnosis unlisted(String name, String holder) {
        return Diagnosis.of("a container on " + holder + " holds the name " + name)
                .because(
                        "this worker's invitation does not list that name, so the clients on other nodes would not follow")
                .fix("if the two are unrelated databases, rename one")
                .fix(
                        "to move the name here, "
                                + WorkerRights.howToChange(
                                        "this worker", "that name in `--names`"));
    }

    static Diagnosis heldForOtherClients(String name) {
        return Diagnosis.of("a container on a worker holds the name " + name + " for other clients")
                .because(ONE_HOLDER + ", so those clients would lose their data")
                .fix("give one of the two services another name")
                .fix("to replace that container for all clients, add `--all-clients`");
    }

    public static Diagnosis heldByAdmin(String name, String admin, String adminId) {
        return Diagnosis.of(
                        "this node is a worker, and a container on the admin "
                                + admin
                                + " holds the name "
                                + name)
                .fix("if this container replaces that one, remove that container first")
                .fix("if the two are unrelated databases, rename one")
                .fix(
                        "if "
                                + admin
                                + " is gone for good, evict it on an admin, so that it cannot return with old data",
                        "warren evict " + adminId);
    }

    /// For a name that several Compose projects had at the upgrade.
    public static Diagnosis sharedByProjects(String container, String node, Set<String> names) {
        return ProblemCode.NAME_SHARED
                .of("several Compose projects keep data under " + text(names))
                .because(
                        "each project's clients reach their own data, but other clients get no address")
                .fix(
                        "if the other clients should reach %s, promote it on %s"
                                .formatted(container, node),
                        promote(container) + " --all-clients")
                .fix("otherwise, promote the container of the right project on its node");
    }

    /// @param outsideCompose whether the container may also replace a set outside those projects
    static Diagnosis ambiguousProject(String container, String name, boolean outsideCompose) {
        Diagnosis problem =
                Diagnosis.of("several databases have the name " + name)
                        .fix(
                                "name the Compose project whose data " + container + " has",
                                promote(container) + " --project PROJECT");
        return outsideCompose
                ? problem.fix(
                        "if it has the data of the container outside Compose, take that container's clients",
                        promote(container) + " --all-clients")
                : problem;
    }

    static Diagnosis heldOutsideCompose(String container, String name) {
        return Diagnosis.of("a container outside Compose holds the name " + name)
                .fix(
                        "if "
                                + container
                                + " is an unrelated database, give it only its own project's clients",
                        promote(container) + " --project PROJECT")
                .fix(
                        "if it replaces that container, give it all clients",
                        promote(container) + " --all-clients");
    }

    static Diagnosis wrongProject(String container, String project) {
        return Diagnosis.of(
                        container + " cannot take the place of a service of the project " + project)
                .because("it is a service of another Compose project")
                .fix("leave out `--project`, or promote a container of " + project);
    }

    /// @param nodes the other nodes on which the name is withheld from a container
    public static Diagnosis nothingToPromote(String wanted, List<String> nodes) {
        Diagnosis problem =
                Diagnosis.of("no container on this node keeps data under the name " + wanted);
        String elsewhere =
                nodes.isEmpty()
                        ? "give the name of a container that has run on a Warren network, and run the command on its node"
                        : "run the command on " + NameList.of(nodes, SHOWN);
        return problem.fix(elsewhere)
                .fix(
                        "if the container is on this node but has no Docker volume, give it the option "
                                + DataSet.OPTION
                                + "=false");
    }

    /// In Docker Swarm, `promote` turns a worker into a manager.
    public static Diagnosis notForNodes(Diagnosis nothingToPromote, String worker) {
        return nothingToPromote.fix(
                "the command does not change roles. If you want to make the node %s an admin, %s"
                        .formatted(
                                worker, WorkerRights.howToChange("it", "plain `warren invite`")));
    }

    private static String replicas() {
        return "if the containers are replicas that synchronise their data, recreate all of them with the label or option "
                + DataSet.OPTION
                + "=true";
    }

    private static String promote(String container) {
        return "warren promote " + ShellText.quote(container);
    }

    private static String text(Set<String> names) {
        return (names.size() == 1 ? "the name " : "the names ")
                + NameList.of(List.copyOf(names), SHOWN);
    }
}

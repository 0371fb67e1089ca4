// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import org.jspecify.annotations.Nullable;

import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.DataSet;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.control.text.ShellText;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The text of the problems with names that two sets of data have. Pure.
public final class HolderProblems {
    private static final int SHOWN = 3;

    private HolderProblems() {}

    /// @param holder the node of the set that holds the names; null if no set does
    public static Diagnosis withheld(
            String container, String node, Set<String> names, @Nullable String holder) {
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
        return problem.because(
                        "%s keeps its own data, and a container on %s holds the name, even while it is stopped"
                                .formatted(container, holder))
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
        return ProblemCode.NAME_SHARED
                .of(
                        "%s keeps data, but shares %s with a container on %s"
                                .formatted(container, text(names), NameList.of(others, SHOWN)))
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

    /// @param nodes the other nodes on which the name is withheld from a container
    public static Diagnosis nothingToPromote(String wanted, List<String> nodes) {
        Diagnosis problem =
                Diagnosis.of("no container on this node keeps data under the name " + wanted);
        return nodes.isEmpty()
                ? problem.fix(
                                "start the container on a Warren network, and run the command on its node")
                        .fix(
                                "if the container has no volume, give it the label or option "
                                        + DataSet.OPTION
                                        + "=false")
                : problem.fix("run the command on " + NameList.of(nodes, SHOWN));
    }

    private static String replicas() {
        return "if the containers are replicas that synchronise their data, recreate all of them with the label "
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

// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.WorkerRights;
import warren.control.text.NameList;
import warren.control.text.ShellText;

/// The text of the problems with the list of shared containers. Pure.
final class DiscoveryProblems {
    private static final int NAMES_SHOWN = 3;

    private DiscoveryProblems() {}

    /// @param full whether the store has no room for more descriptions
    static Diagnosis incomplete(List<String> nodes, boolean full) {
        String names = NameList.of(nodes, NAMES_SHOWN);
        Diagnosis problem =
                ProblemCode.DISCOVERY_INCOMPLETE.of(
                        "discovery lacks shared containers of " + names);
        if (full) {
            return problem.because(
                            "all descriptions together exceed %d MiB"
                                    .formatted(DescriptionStore.MAX_BYTES >> 20))
                    .fix("share fewer labels")
                    .fix("list fewer networks in the setting `discovery`");
        }
        return problem.because("the descriptions of those containers do not arrive")
                .fix("on " + names + ", check that the agent and Docker run", "warren status")
                .fix(
                        "check the connection from the proxy's node",
                        "warren why " + ShellText.quote(Collections.min(nodes)));
    }

    /// Null if no listed container is unreachable.
    static @Nullable Diagnosis stale(List<ListedContainer> unreachable) {
        if (unreachable.isEmpty()) {
            return null;
        }
        String node = unreachable.getFirst().node();
        return ProblemCode.DISCOVERY_STALE
                .of("discovery lists containers that this node cannot reach")
                .because(
                        "proxies still send requests to "
                                + NameList.of(
                                        unreachable.stream()
                                                .map(ListedContainer::qualifiedName)
                                                .toList(),
                                        NAMES_SHOWN))
                .because(
                        "no reachable replica has the same Compose project and service, or the same name")
                .fix("start a replica on another host, which then replaces the listed container")
                .fix(
                        "on this node, find out why " + node + " is unreachable",
                        "warren why " + ShellText.quote(node))
                .fix(
                        "if " + node + " is gone for good, run this on an admin",
                        "warren forget " + ShellText.quote(node));
    }

    static Diagnosis notSharedByWorker(String worker, List<String> containers) {
        return ProblemCode.NAME_HIDDEN
                .of(
                        "other nodes ignore the shared labels of "
                                + NameList.of(containers, 3)
                                + " on "
                                + worker)
                .because(worker + " is a worker, and its invitation lacks `--share`")
                .fix("run the container on an admin, or list it in the proxy's own configuration")
                .fix(
                        "to let this worker change the routes of proxies, "
                                + WorkerRights.howToChange(worker, "`--share`"));
    }
}

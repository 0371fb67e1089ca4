// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.ClusterNames;
import warren.control.Diagnosis;
import warren.control.WorkerRights;
import warren.control.text.NameList;

/// The text of the problems with this node's names. Pure.
public final class NameProblems {
    private NameProblems() {}

    static Diagnosis devicesUnserved(String cause) {
        return ProblemCode.DNS_FAILED
                .of("devices cannot resolve names")
                .because("the agent " + cause)
                .fix("if another program uses the port, stop that program, and the agent retries");
    }

    static Diagnosis sharedWithDevice(String device) {
        return ProblemCode.DUPLICATE_NAME
                .of("device " + device + " shares its name with a container or device")
                .because("the name leads to a container rather than to a device")
                .because("an access rule that lists the name admits both")
                .fix("remove the device, and add it under another name");
    }

    static Diagnosis sharedWithMachine(String machine) {
        return ProblemCode.DUPLICATE_NAME
                .of(
                        "the exposed machine "
                                + machine
                                + " shares its name with a container or device")
                .because(
                        "the name leads to the machine, except in a Compose project with a service of that name")
                .because("an access rule that lists the name admits both")
                .fix("rename the container, or expose the machine under another name");
    }

    static Diagnosis tooMany(long omitted) {
        return ProblemCode.RECORD_FULL
                .of("this node has more names than gossip can carry")
                .because(
                        omitted
                                + " container names or shared containers of this node are unknown to other nodes")
                .fix("use fewer or shorter names and aliases");
    }

    /// @param nodes those whose names are left out
    static Diagnosis tooManyInCluster(List<String> nodes) {
        return ProblemCode.DNS_FAILED
                .of("this node lacks container names of " + NameList.of(nodes, 3))
                .because(
                        "a cluster may have %d names, or 16 MiB of them"
                                .formatted(ClusterNames.LIMIT))
                .fix("use fewer or shorter names and aliases on the nodes with the most");
    }

    /// @param names not empty
    public static Diagnosis hidden(String worker, List<String> names) {
        return ProblemCode.NAME_HIDDEN
                .of(
                        (names.size() == 1
                                        ? "other nodes ignore the name "
                                        : "other nodes ignore the names ")
                                + NameList.of(names, 3)
                                + " on "
                                + worker)
                .because(
                        worker
                                + " is a worker, and only the names in its invitation count for DNS and access rules")
                .fix("give the container a name or alias that `warren peers` lists for " + worker)
                .fix(
                        "to change that list, "
                                + WorkerRights.howToChange(worker, "`--worker --names`"));
    }
}

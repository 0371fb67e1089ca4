// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import warren.control.Diagnosis;

/// Examples of the problems that this package reports.
public final class HolderSamples {
    private HolderSamples() {}

    public static List<Diagnosis> all() {
        Set<String> names = new TreeSet<>(Set.of("db", "shop-db-1"));
        return List.of(
                HolderProblems.withheld(
                        "shop-db-1",
                        "host-b",
                        names,
                        new HolderProblems.Holder(List.of("host-a"), true, Obstacle.NONE)),
                HolderProblems.withheld(
                        "db",
                        "vps",
                        Set.of("db"),
                        new HolderProblems.Holder(List.of("host-a"), true, Obstacle.HELD_BY_ADMIN)),
                HolderProblems.withheld(
                        "db",
                        "vps",
                        Set.of("db"),
                        new HolderProblems.Holder(List.of("host-a"), true, Obstacle.UNLISTED)),
                HolderProblems.withheld(
                        "staging-db-1",
                        "host-a",
                        Set.of("db"),
                        new HolderProblems.Holder(List.of("vps"), true, Obstacle.OTHER_CLIENTS)),
                HolderProblems.sharedUnlisted("db", Set.of("db"), List.of("host-a")),
                HolderProblems.hiddenByRemoved("db", Set.of("db"), List.of("host-a")),
                HolderProblems.withheld(
                        "db",
                        "host-b",
                        Set.of("db"),
                        new HolderProblems.Holder(List.of("host-a"), false, Obstacle.NONE)),
                HolderProblems.withheld("db", "host-b", Set.of("db"), null),
                HolderProblems.shared("shop-db-1", "host-a", names, List.of("host-b")),
                HolderProblems.sharedByProjects("shop-db-1", "host-a", Set.of("db")),
                HolderProblems.sharedWithOlderNode("db", Set.of("db"), List.of("host-b")));
    }
}

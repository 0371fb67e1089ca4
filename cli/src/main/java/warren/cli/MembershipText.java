// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import warren.control.Membership;
import warren.control.WorkerRights;

/// The text output of `init` and `join`.
final class MembershipText {
    private MembershipText() {}

    static void print(Membership membership, PrintStream out) {
        KeyValueTable facts = new KeyValueTable();
        facts.add("node", membership.name() + " (" + membership.id() + ")");
        facts.add("role", WorkerRights.role(membership.worker()));
        facts.add("cluster", membership.cluster());
        facts.add("network", membership.network());
        facts.add("address", membership.address());
        facts.print(out);
    }
}

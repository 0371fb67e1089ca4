// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.util.Base64;
import warren.agent.membership.member.AbsencesSample;
import warren.agent.membership.peer.DisguisedProbeSamples;
import warren.agent.naming.access.AdmissionSamples;
import warren.agent.naming.names.ShareSamples;

/// Prints the agent's other formats: a name and Base64, separated by a tab.
public final class AgentSamples {
    static void main() {
        AdmissionSamples.printAll();
        AbsencesSample.printAll();
        ShareSamples.printAll();
        DisguisedProbeSamples.printAll();
    }

    public static void print(String name, byte[] bytes) {
        IO.println(name + "\t" + Base64.getEncoder().encodeToString(bytes));
    }
}

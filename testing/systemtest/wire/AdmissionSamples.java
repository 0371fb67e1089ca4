// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static warren.agent.AgentSamples.print;

import java.util.Set;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// An admission query and its reply.
public final class AdmissionSamples {
    public static void printAll() {
        var client = Set.of(new NamedAddress("web", IpAddress.parse("10.100.0.2")));
        var query = new AdmissionMessage.Query(1, IpAddress.parse("10.100.0.3"), client);
        print("admission-query", query.encode());
        print("admission-reply", new AdmissionMessage.Reply(2, true).encode());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import warren.agent.machine.dns.DnsProblems;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Examples of the problems that this package reports.
public final class DnsCheckSamples {
    private DnsCheckSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                NameProblems.devicesUnserved("cannot listen on port 53"),
                NameProblems.sharedWithDevice("laptop"),
                NameProblems.sharedWithMachine("nas"),
                NameProblems.hidden("vps", List.of("db")),
                NameProblems.tooMany(12),
                NameProblems.tooManyInCluster(List.of("host-b")),
                DnsProblems.notSetUp(List.of("web"), Diagnosis.of("Address already in use")),
                DnsProblems.noServer("web"),
                DnsCheck.unnamed(IpAddress.parse("10.100.0.2")),
                DnsCheck.otherServer("web", "web.warren.internal", false),
                DnsCheck.noResponse("web", "web.warren.internal", true, "port unreachable"));
    }
}

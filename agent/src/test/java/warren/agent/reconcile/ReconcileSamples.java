// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.List;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.membership.map.LocalNetworks;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Problems of a reconcile pass, for `ProblemTextTest`.
public final class ReconcileSamples {
    private ReconcileSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                ReconcileStatus.failure(
                        new IOException("add route 10.100.0.64/26: Network is down")),
                ReconcileStatus.bug(new IllegalStateException("no link")),
                new LocalNetworks.Displaced("newer", "older", IpPrefix.parse("10.100.200.0/24"))
                        .describe(),
                ReconcileStatus.starting(),
                ContainerStep.unpublished(IpAddress.parse("10.100.7.9")),
                RecordPublisher.noEndpoint(),
                VxlanStep.portTaken("flanneld (PID 812)"),
                VxlanStep.unsupported(NftFeature.FIB.lack()));
    }
}

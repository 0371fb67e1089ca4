// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import warren.agent.diagnostics.status.TrustMismatches;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.RecordPublisher;
import warren.agent.reconcile.TrustedSubnets;
import warren.control.Diagnosis;
import warren.control.Routes;
import warren.control.Trust;
import warren.control.TrustRequest;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Implements `warren trust`. Thread-safe.
record TrustFeature(
        NodeCore core, TrustedSubnets trusted, RecordPublisher publisher, Reconciler reconciler)
        implements Feature {
    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.TRUST, _ -> trust());
        registry.addRoute(Routes.CHANGE_TRUST, this::trust);
        registry.addFindings(
                Check.PATHS, () -> publisher.unannounced().stream().map(this::explain).toList());
        registry.addFindings(Check.PATHS, () -> TrustMismatches.findings(core.gossip().view()));
        registry.addFinding(
                Check.PATHS, () -> TrustMismatches.vxlanBlocked(core.map().get(), core.filter()));
    }

    /// @param unannounced an address of this host in a trusted subnet
    private Diagnosis explain(IpAddress unannounced) {
        return unannounced.equals(core.map().get().local().addresses().host())
                ? TrustMismatches.overlayTrusted(unannounced)
                : TrustMismatches.unusedAddress(unannounced);
    }

    private Trust trust() {
        List<IpPrefix> subnets = trusted.all();
        return new Trust(
                subnets.stream().map(IpPrefix::toString).toList(),
                TrustMismatches.without(subnets, core.gossip().view()));
    }

    /// When this returns, this node exchanges no unencrypted packets on a removed subnet.
    private Trust trust(TrustRequest request) throws IOException {
        reconciler.trust(request);
        reconciler.passNow();
        return trust();
    }
}

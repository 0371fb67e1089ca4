// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import warren.agent.firewall.PacketFilter;
import warren.net.IpPrefix;

/// Collects reconciliation problems for `status` and logs changes. Written on the reconcile loop
/// and read from any thread.
final class ReconcileStatus {
    private static final Logger LOG = System.getLogger(ReconcileStatus.class.getName());

    private final TunnelStep tunnel;
    private final PacketFilter filter;
    private final List<IpPrefix> overlay;
    private volatile List<String> problems = List.of();

    ReconcileStatus(TunnelStep tunnel, PacketFilter filter, List<IpPrefix> overlay) {
        this.tunnel = tunnel;
        this.filter = filter;
        this.overlay = overlay;
    }

    /// What the last pass could not get done.
    List<String> lastProblems() {
        return problems;
    }

    /// What the agent cannot get done now, one sentence each.
    List<String> problems() {
        List<String> now = new ArrayList<>(problems);
        if (now.isEmpty() && tunnel.isStarting()) {
            now.add("the tunnel is starting, and traffic waits for it");
        }
        String complaint = filter.complaint(overlay);
        if (complaint != null) {
            now.add(complaint);
        }
        return now;
    }

    void report(List<String> found) {
        List<String> before = problems;
        problems = List.copyOf(found);
        for (String problem : found) {
            if (!before.contains(problem)) {
                LOG.log(Level.WARNING, "problem detected: {0}", problem);
            }
        }
        if (found.isEmpty() && !before.isEmpty()) {
            LOG.log(Level.INFO, "all problems are resolved");
        }
    }
}

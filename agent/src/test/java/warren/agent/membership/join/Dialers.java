// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import warren.agent.machine.host.Host;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.secret.EpochSecret;

public final class Dialers {
    private Dialers() {}

    /// A dialer that accepts any overlay network, and takes every member for an admin.
    public static JoinDialer of(
            Host host, ClusterId cluster, EpochSecret secret, Identity identity) {
        return new JoinDialer(host, cluster, secret, identity, _ -> null, null, _ -> true, null);
    }
}

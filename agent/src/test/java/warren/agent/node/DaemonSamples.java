// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.util.List;
import warren.control.Diagnosis;

/// The problems of a host that has failed to start its node.
public final class DaemonSamples {
    private DaemonSamples() {}

    public static List<Diagnosis> all() {
        return List.of(Daemon.crashed(new IllegalStateException("no record")));
    }
}

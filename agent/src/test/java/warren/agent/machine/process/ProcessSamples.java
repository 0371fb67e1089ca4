// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.util.List;
import warren.control.Diagnosis;
import warren.tunnel.confine.Role;

/// Problems of Warren's processes, for `ProblemTextTest`.
public final class ProcessSamples {
    private ProcessSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                ProcessStarter.outdatedAgent(),
                BuildStamp.outdated(Role.TUNNEL, new IOException("Cannot allocate memory")),
                FreezeWatch.frozen("relay", 812));
    }
}

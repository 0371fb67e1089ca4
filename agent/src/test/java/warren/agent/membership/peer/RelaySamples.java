// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.io.IOException;
import java.util.List;
import warren.control.Diagnosis;

/// The problems that a relay reports.
public final class RelaySamples {
    private RelaySamples() {}

    public static List<Diagnosis> all() {
        return List.of(RelayRegistrar.describe(new IOException("the relay process has exited")));
    }
}

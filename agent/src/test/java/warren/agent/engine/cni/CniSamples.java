// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.nio.file.Path;
import java.util.List;
import warren.control.Diagnosis;

/// Examples of the problems that this package reports.
public final class CniSamples {
    private CniSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                CniEngine.filesMissing(List.of(Path.of("/opt/cni/bin/warren"))),
                CniEngine.pluginsHidden(Path.of("/usr/lib/cni")),
                CniNetwork.outsideNetwork("back", List.of("db", "web")));
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Examples of the problems that this package reports.
public final class DeviceProblemSamples {
    private DeviceProblemSamples() {}

    public static List<Diagnosis> all() {
        var full =
                new IOException(
                        "cannot write /var/lib/warren/devices.json: No space left on device");
        return List.of(
                DeviceProblems.fileDamaged(
                        Path.of("/var/lib/warren/devices.json"),
                        new IllegalArgumentException("a list is missing or malformed")),
                DeviceProblems.removalNotSaved(full),
                DeviceProblems.updateFailed(full),
                DeviceProblems.addressConflict("laptop", IpAddress.parse("10.100.0.2")));
    }
}

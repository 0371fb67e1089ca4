// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The only response that contains a device's keys.
///
/// @param configuration a wg-quick file
/// @param warnings why the device may be unable to connect, one sentence each
public record NewDevice(DeviceStatus device, String configuration, List<String> warnings)
        implements Message {
    public NewDevice {
        warnings = List.copyOf(warnings);
    }

    @Override
    public String toString() {
        return "NewDevice[device=" + device + ", configuration=(redacted)]";
    }
}

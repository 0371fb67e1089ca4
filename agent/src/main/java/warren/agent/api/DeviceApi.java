// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import java.io.IOException;
import java.util.List;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.NewDevice;

/// Manages the devices whose gateway is this node. The rules of [AgentApi] apply.
public interface DeviceApi {
    /// Changes nothing if it fails.
    NewDevice add(DeviceRequest request) throws IOException;

    /// Sorted by name.
    List<DeviceStatus> list() throws IOException;

    /// The device has no access when this returns.
    DeviceStatus remove(DeviceRef device) throws IOException;
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.device;

import java.util.function.LongSupplier;
import warren.wireguard.Device;

/// The objects that all packet loops share. Immutable; each part documents its own threading.
record TunnelParts(
        Device device,
        DeviceControl control,
        TunLink link,
        SendErrors sendErrors,
        Shutdown shutdown,
        Offloads offloads,
        LongSupplier nanoClock) {}

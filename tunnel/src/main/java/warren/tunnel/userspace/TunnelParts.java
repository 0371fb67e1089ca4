// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.function.LongSupplier;
import warren.wireguard.WireguardInterface;

/// The objects that all packet loops share. Immutable; each part documents its own threading.
record TunnelParts(
        WireguardInterface tunnel,
        InterfaceControl control,
        TunLink link,
        SendErrors sendErrors,
        Shutdown shutdown,
        Offloads offloads,
        LongSupplier nanoClock) {}

// SPDX-License-Identifier: Apache-2.0
package warren.net.port;

/// The UDP ports that path selection relies on. No setting changes them.
public final class FixedPorts {
    public static final int RELAY = 51822;
    public static final int VXLAN = 4789;

    /// The destination of probes inside the tunnel, whichever port the tunnel itself has.
    public static final int INSIDE_TUNNEL = 51820;

    private FixedPorts() {}
}

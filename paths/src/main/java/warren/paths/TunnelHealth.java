// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// What the last check of the tunnel to a peer has shown.
public enum TunnelHealth {
    /// No check has failed, so the tunnel is presumed to work as long as the peer's agent answers.
    PRESUMED,
    /// Packets have passed since the peer's agent stopped answering.
    WITHOUT_AGENT,
    /// Packets cross in both directions, but one of the hosts drops those that are addressed to the
    /// host itself. Containers are not affected.
    ECHOES_DROPPED,
    /// Nothing was answered, inside or outside the tunnel.
    SILENT,
    /// The peer answered probes at its WireGuard port, but nothing through the tunnel.
    FILTERED,
    /// Small packets passed, but none of a useful size.
    SMALL_ONLY,
    /// Most packets were lost.
    LOSSY;

    public boolean isFailure() {
        return this != PRESUMED && this != WITHOUT_AGENT && this != ECHOES_DROPPED;
    }

    /// Whether the peer is evidently running, so that another path to it may work.
    public boolean blamesPath() {
        return isFailure() && this != SILENT;
    }

    /// Whether a connection may open, although its transfers hang.
    public boolean losesSome() {
        return this == SMALL_ONLY || this == LOSSY;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

/// Limits of the UAPI. All are our own choice: the protocol names none.
final class UapiLimits {
    /// The longest valid line, an endpoint with a scope or a key in hexadecimal, has about 100
    /// bytes.
    static final int LINE_BYTES = 512;

    /// The largest request: ten thousand peers with a few allowed IPs each. Once parsed, that is
    /// still a fraction of the process's heap.
    static final int REQUEST_BYTES = 4 << 20;

    /// The largest response that the client accepts: twice the largest request, because of the
    /// counters. A compromised tunnel must not be able to exhaust the agent's heap.
    static final int RESPONSE_BYTES = 8 << 20;

    /// The largest response to `counters=1`, which has about twenty lines.
    static final int COUNTERS_BYTES = 8192;

    /// Connections at a time; `wg` uses one for a moment, each monitor keeps one.
    static final int CONNECTIONS = 64;

    private UapiLimits() {}
}

// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// How a node is connected to the lab's Internet.
enum Uplink {
    /// All public nodes share one LAN, which they can trust.
    PUBLIC,
    FULL_CONE,
    ADDRESS_RESTRICTED,
    PORT_RESTRICTED,
    ACCEPTING,
    SYMMETRIC,
    HTTPS_ONLY,
    PROXY;

    boolean passesUdp() {
        return this != HTTPS_ONLY && this != PROXY;
    }
}

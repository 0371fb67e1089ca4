// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import warren.net.IpAddress;

/// The addresses and ports of the packets in one direction of a connection. Immutable.
///
/// @param sourcePort the identifier of a ping, and 0 for other traffic without ports
public record Flow(
        int protocol,
        IpAddress source,
        int sourcePort,
        IpAddress destination,
        int destinationPort) {
    public Flow reversed() {
        return new Flow(protocol, destination, destinationPort, source, sourcePort);
    }
}

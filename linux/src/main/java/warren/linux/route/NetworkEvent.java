// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

/// A change of the kernel's network objects. Immutable.
public sealed interface NetworkEvent {
    /// A link is new or has changed. The kernel does not report a change of only the alias of a
    /// link that is down.
    record LinkChanged(Link link) implements NetworkEvent {}

    /// A link is gone: deleted, or moved to another namespace.
    record LinkRemoved(Link link) implements NetworkEvent {}

    record AddressChanged(AssignedAddress address) implements NetworkEvent {}

    record AddressRemoved(AssignedAddress address) implements NetworkEvent {}

    record RouteChanged(Route route) implements NetworkEvent {}

    record RouteRemoved(Route route) implements NetworkEvent {}

    record RuleChanged(Rule rule) implements NetworkEvent {}

    record RuleRemoved(Rule rule) implements NetworkEvent {}

    record NeighbourChanged(Neighbour neighbour) implements NetworkEvent {}

    record NeighbourRemoved(Neighbour neighbour) implements NetworkEvent {}

    /// A setting of [NetworkMonitor.Topic#SETTINGS] has changed or was set up for a new link, or a
    /// qdisc or filter has changed. A new link's own event follows later.
    ///
    /// @param link its index; not positive if the change concerns all links
    record SettingsChanged(int link) implements NetworkEvent {}

    /// Something changed that no other event describes: list everything again.
    enum Resync implements NetworkEvent {
        /// There were more events than the socket can hold (`ENOBUFS`).
        OVERFLOW,
        /// An event was not understood.
        MALFORMED
    }
}

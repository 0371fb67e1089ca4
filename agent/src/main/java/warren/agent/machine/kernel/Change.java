// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import warren.linux.route.AssignedAddress;
import warren.linux.route.LinkSettings;
import warren.linux.route.NewLink;
import warren.linux.route.Route;
import warren.linux.route.RuleEntry;
import warren.linux.sysctl.LinkSetting;

/// One change to the network stack. Immutable.
public sealed interface Change {
    record AddLink(NewLink link) implements Change {}

    record SetLink(int link, LinkSettings settings) implements Change {}

    record DeleteLink(int link) implements Change {}

    /// Isolates a bridge port, so that it exchanges no frames with other isolated ports.
    record IsolatePort(int link) implements Change {}

    record AddAddress(AssignedAddress address) implements Change {}

    record DeleteAddress(AssignedAddress address) implements Change {}

    /// Adds a route. Fails if another program has one with the same destination, table and metric.
    record AddRoute(Route route) implements Change {}

    /// Replaces one of Warren's routes.
    record ReplaceRoute(Route route) implements Change {}

    record DeleteRoute(Route route) implements Change {}

    record AddRule(RuleEntry rule) implements Change {}

    record DeleteRule(RuleEntry rule) implements Change {}

    /// Adds a peer, or changes its underlay address.
    record SetPeer(VxlanPeer peer) implements Change {}

    record DeletePeer(VxlanPeer peer) implements Change {}

    record Set(LinkSetting setting, String link, int value) implements Change {}
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import warren.linux.route.AssignedAddress;
import warren.linux.route.LinkSettings;
import warren.linux.route.NewLink;
import warren.linux.route.Route;
import warren.linux.route.RuleEntry;
import warren.linux.sysctl.LinkSetting;

/// One change of the network stack. Immutable.
public sealed interface Change {
    record AddLink(NewLink link) implements Change {}

    record SetLink(int link, LinkSettings settings) implements Change {}

    record DeleteLink(int link) implements Change {}

    /// Has a bridge's port exchange no frames with others that are isolated too.
    record IsolatePort(int link) implements Change {}

    record AddAddress(AssignedAddress address) implements Change {}

    record DeleteAddress(AssignedAddress address) implements Change {}

    /// Adds a route; fails where there is one to the same destination in the same table and
    /// priority, which is another's.
    record AddRoute(Route route) implements Change {}

    /// Puts a route in the place of one of ours.
    record ReplaceRoute(Route route) implements Change {}

    record DeleteRoute(Route route) implements Change {}

    record AddRule(RuleEntry rule) implements Change {}

    record DeleteRule(RuleEntry rule) implements Change {}

    /// Adds a peer, or changes where it is.
    record SetPeer(VxlanPeer peer) implements Change {}

    record DeletePeer(VxlanPeer peer) implements Change {}

    record Set(LinkSetting setting, String link, int value) implements Change {}
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RuleEntry;
import warren.linux.sysctl.LinkSetting;
import warren.net.IpAddress;

/// The agent's interface to the node's network stack. Confined to the reconcile loop.
public interface Kernel extends AutoCloseable {
    /// The alias (`ip link set … alias`) of every link that Warren created.
    String ALIAS = "warren";

    /// The current state, with only the main routing table and no rules.
    Snapshot snapshot() throws IOException;

    /// Like [#snapshot], but returns `earlier` if the links, addresses and routes are known to be
    /// unchanged. Use it only within one pass, so that nothing depends on an event for long.
    default Snapshot refresh(Snapshot earlier) throws IOException {
        return snapshot();
    }

    /// Like [#snapshot], with the rules and all routing tables, including the local one.
    Snapshot everything() throws IOException;

    /// Null if no link has the name.
    @Nullable Link link(String name) throws IOException;

    /// The route that a packet from this host to an address takes now, after all rules and tables;
    /// null if there is none.
    @Nullable Route routeTo(IpAddress address) throws IOException;

    /// The policy rules, in order for each family; none if the kernel lacks policy routing.
    List<RuleEntry> rules() throws IOException;

    /// Applies one change. Idempotent.
    void apply(Change change) throws IOException;

    /// A link's setting, or null if the link has no such setting, as without IPv6.
    @Nullable Integer setting(LinkSetting setting, String link) throws IOException;

    @Override
    void close();
}

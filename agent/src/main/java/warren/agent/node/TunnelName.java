// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;

/// Chooses the name of the tunnel's interface: the configured one or, if another program's
/// interface has that name, the next free one, such as `wg1` after `wg0`. Stateless.
final class TunnelName {
    private static final Logger LOG = System.getLogger(TunnelName.class.getName());

    private TunnelName() {}

    /// Returns the name that was chosen before for the same setting, even if the configured name is
    /// free by now: another name would mean another tunnel, and the loss of all sessions.
    ///
    /// @param configured the name in the configuration
    static String choose(String configured, NodeFiles files, Snapshot snapshot) throws IOException {
        String before = files.interfaceFor(configured);
        String name = before == null ? configured : before;
        while (isTaken(snapshot.link(name)) || name.equals(NodeNetwork.DEVICE_LINK)) {
            name = next(name);
        }
        if (!name.equals(configured)) {
            LOG.log(Level.INFO, "interface chosen name={0} configured={1}", name, configured);
        }
        return name;
    }

    private static boolean isTaken(@Nullable Link link) {
        return link != null && !Snapshot.isOurs(link);
    }

    /// The name with the number at its end increased by one.
    static String next(String name) {
        String stem = name.replaceAll("[0-9]{1,5}$", "");
        String digits = name.substring(stem.length());
        String number = Integer.toString(digits.isEmpty() ? 1 : Integer.parseInt(digits) + 1);
        int room = LinkSettings.MAX_NAME_BYTES - number.length();
        return stem.substring(0, Math.min(stem.length(), room)) + number;
    }
}

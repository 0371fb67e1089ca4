// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.io.IOException;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import warren.linux.route.NetworkEvent;
import warren.linux.route.NetworkMonitor;

/// Monitors rtnetlink for changes of the interface, so that the tunnel follows `ip link set up` at
/// once, and of routes, rules and addresses, which may invalidate learnt addresses. If that fails,
/// the timer's check every second is the fallback. One thread.
final class LinkWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LinkWatch.class.getName());

    private final @Nullable NetworkMonitor monitor;
    private final InterfaceControl control;
    private final int index;

    private LinkWatch(@Nullable NetworkMonitor monitor, InterfaceControl control, int index) {
        this.monitor = monitor;
        this.control = control;
        this.index = index;
    }

    /// @param index of the interface, which stays the same when it is renamed
    static LinkWatch open(InterfaceControl control, int index) {
        try {
            var topics =
                    EnumSet.of(
                            NetworkMonitor.Topic.LINKS,
                            NetworkMonitor.Topic.ADDRESSES,
                            NetworkMonitor.Topic.ROUTES,
                            NetworkMonitor.Topic.RULES);
            NetworkMonitor monitor = NetworkMonitor.open(topics);
            monitor.announceLinks(); // the interface may have come up meanwhile
            return new LinkWatch(monitor, control, index);
        } catch (IOException e) {
            warn(e);
            return new LinkWatch(null, control, index);
        }
    }

    void run() {
        if (monitor == null) {
            return;
        }
        try {
            NetworkEvent event = monitor.receive();
            while (event != null) {
                follow(event);
                event = monitor.receive();
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    @Override
    public void close() {
        if (monitor != null) {
            monitor.close();
        }
    }

    private void follow(NetworkEvent event) {
        switch (event) {
            case NetworkEvent.LinkChanged changed -> {
                if (changed.link().index() == index) {
                    control.followInterface();
                }
            }
            case NetworkEvent.LinkRemoved removed -> {
                if (removed.link().index() == index) {
                    control.followInterface();
                }
            }
            case NetworkEvent.Resync _ -> {
                control.followInterface();
                control.followRoutes();
            }
            case NetworkEvent.AddressChanged _,
                    NetworkEvent.AddressRemoved _,
                    NetworkEvent.RouteChanged _,
                    NetworkEvent.RouteRemoved _,
                    NetworkEvent.RuleChanged _,
                    NetworkEvent.RuleRemoved _ ->
                    control.followRoutes();
            case NetworkEvent.NeighbourChanged _,
                    NetworkEvent.NeighbourRemoved _,
                    NetworkEvent.SettingsChanged _ -> {} // not subscribed to
        }
    }

    private static void warn(IOException e) {
        LOG.log(
                System.Logger.Level.WARNING,
                "Cannot watch the interface, polling every second: {0}",
                e.getMessage());
    }
}

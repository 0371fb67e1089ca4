// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import warren.linux.route.Link;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;

/// What containers need of the links to the outside: that these forward, and that the host goes on
/// hearing routers, which one that forwards ignores unless told otherwise (`accept_ra` 2).
///
/// What Warren switched on is marked where it is, by the `tag` that the kernel keeps of each link
/// for whoever wants one. So the mark lasts as long as the setting: beyond the agent, not beyond
/// the machine's restart.
public final class Forwarding {
    private static final int OURS = 0x5752; // "WR"

    private final Kernel kernel;
    private final List<String> uplinks;
    private final List<Change> changes = new ArrayList<>();

    private Forwarding(Snapshot actual, Kernel kernel) {
        this.kernel = kernel;
        this.uplinks = new HostNetwork(actual).uplinks();
    }

    /// The changes that switch it on, also for links that appeared since.
    ///
    /// @param kernel only asked for settings
    public static List<Change> on(Snapshot actual, Kernel kernel) throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        boolean routes = plan.is(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, 1);
        if (!routes || plan.isOurs(Sysctl.ALL)) {
            for (String link : plan.uplinks) {
                plan.change(LinkSetting.IPV6_ACCEPT_RA, link, 1, 2);
            }
        }
        if (!routes) {
            plan.take(LinkSetting.IPV6_FORWARDING, Sysctl.ALL);
        }
        for (String link : plan.uplinks) {
            if (plan.is(LinkSetting.IPV4_FORWARDING, link, 0)) {
                plan.take(LinkSetting.IPV4_FORWARDING, link);
            }
        }
        return plan.changes;
    }

    /// The changes that take back what Warren switched on.
    ///
    /// @param kernel only asked for settings
    public static List<Change> off(Snapshot actual, Kernel kernel) throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        if (plan.isOurs(Sysctl.ALL)) {
            plan.change(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, 1, 0);
            plan.change(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS, 0);
            for (String link : plan.uplinks) {
                plan.change(LinkSetting.IPV6_ACCEPT_RA, link, 2, 1);
            }
        }
        for (Link link : actual.links()) {
            if (plan.isOurs(link.name())) {
                if (!plan.isRouter()) {
                    plan.change(LinkSetting.IPV4_FORWARDING, link.name(), 1, 0);
                }
                plan.change(LinkSetting.IPV4_TAG, link.name(), OURS, 0);
            }
        }
        return plan.changes;
    }

    /// Links that forward IPv4 for Warren's sake alone, or will: between them and others nothing
    /// may pass that did not before. None on a host that was told to be a router, by Docker or its
    /// administrator.
    public static List<String> enabledByWarren(Snapshot actual, Kernel kernel) throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        List<String> enabledByWarren = new ArrayList<>();
        if (!plan.isRouter()) {
            for (String link : plan.uplinks) {
                if (plan.isOurs(link) || plan.is(LinkSetting.IPV4_FORWARDING, link, 0)) {
                    enabledByWarren.add(link);
                }
            }
        }
        return enabledByWarren;
    }

    /// `all` is `net.ipv4.ip_forward`.
    private boolean isRouter() throws IOException {
        return is(LinkSetting.IPV4_FORWARDING, Sysctl.ALL, 1);
    }

    private boolean isOurs(String link) throws IOException {
        return is(LinkSetting.IPV4_TAG, link, OURS);
    }

    private boolean is(LinkSetting setting, String link, int value) throws IOException {
        return Objects.equals(kernel.setting(setting, link), value);
    }

    private void take(LinkSetting forwarding, String link) {
        changes.add(new Change.Set(LinkSetting.IPV4_TAG, link, OURS));
        changes.add(new Change.Set(forwarding, link, 1));
    }

    private void change(LinkSetting setting, String link, int from, int to) throws IOException {
        if (is(setting, link, from)) {
            changes.add(new Change.Set(setting, link, to));
        }
    }
}

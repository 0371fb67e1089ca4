// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import warren.linux.route.Link;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;

/// Enables forwarding on the uplinks for containers. A host that forwards ignores router
/// advertisements, so this also sets `accept_ra` to 2.
///
/// Warren marks each link on which it enabled forwarding with the `tag` sysctl, which the kernel
/// keeps for any program's use. The mark therefore lasts as long as the setting: it survives an
/// agent restart, but not a reboot.
public final class Forwarding {
    private static final int OURS = 0x5752; // "WR"

    private final Kernel kernel;
    private final List<String> uplinks;
    private final List<Change> changes = new ArrayList<>();

    private Forwarding(Snapshot actual, Kernel kernel) {
        this.kernel = kernel;
        this.uplinks = new HostNetwork(actual).uplinks();
    }

    /// The changes that enable forwarding, including on new links.
    ///
    /// @param kernel used only to read sysctls
    public static List<Change> on(Snapshot actual, Kernel kernel) throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        boolean routes = plan.is(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, 1);
        if (!routes || plan.isOurs(Sysctl.ALL)) {
            for (String link : plan.uplinks) {
                plan.change(LinkSetting.IPV6_ACCEPT_RA, link, 1, 2);
            }
        }
        if (!routes) {
            plan.enable(LinkSetting.IPV6_FORWARDING, Sysctl.ALL);
        }
        for (String link : plan.uplinks) {
            if (plan.is(LinkSetting.IPV4_FORWARDING, link, 0)) {
                plan.enable(LinkSetting.IPV4_FORWARDING, link);
            }
        }
        return plan.changes;
    }

    /// The changes that disable what Warren enabled.
    ///
    /// @param kernel used only to read sysctls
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

    /// The links that forward IPv4 only because of Warren, or are about to. The ruleset must not
    /// let them forward anything that they did not before. Empty if Docker or the administrator has
    /// made the host a router.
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

    private void enable(LinkSetting forwarding, String link) {
        changes.add(new Change.Set(LinkSetting.IPV4_TAG, link, OURS));
        changes.add(new Change.Set(forwarding, link, 1));
    }

    private void change(LinkSetting setting, String link, int from, int to) throws IOException {
        if (is(setting, link, from)) {
            changes.add(new Change.Set(setting, link, to));
        }
    }
}

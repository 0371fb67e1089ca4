// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Link;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;

/// Enables forwarding on the uplinks for containers. A host that forwards ignores router
/// advertisements, so this also sets `accept_ra` to 2.
///
/// Warren marks each link on which it enabled forwarding with the `tag` sysctl, which the kernel
/// keeps for any program's use. The mark therefore lasts as long as the setting: it survives an
/// agent restart, but not a reboot.
///
/// IPv6 forwarding is one switch for the whole host, which Warren sets to 2 instead of 1. The
/// kernel treats both alike. An administrator or an engine that wants the host to route writes 1,
/// and Warren then stops filtering for them.
public final class Forwarding {
    private static final int OURS = 0x5752; // "WR"

    /// The tag of `all` while its IPv6 forwarding is, or was, [#IPV6_FOR_WARREN].
    private static final int OURS_IPV6 = 0x5736; // "W6"

    private static final int IPV6_FOR_WARREN = 2;

    /// What forwards only because of Warren, or is about to. The ruleset must not let the host
    /// forward anything that it did not before.
    ///
    /// @param ipv4 the links that forward IPv4; empty if Docker or the administrator has made the
    ///     host a router
    /// @param ipv6 null unless IPv6 forwarding is on only for Warren
    public record Borrowed(List<String> ipv4, @Nullable Ipv6Exceptions ipv6) {
        public static final Borrowed NONE = new Borrowed(List.of(), null);
    }

    /// @param forced the links that forward IPv6 by a setting of their own
    /// @param bridges with `br_netfilter`, frames within a bridge look like forwarded packets
    public record Ipv6Exceptions(List<String> forced, List<String> bridges) {}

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
        if (plan.isIpv6Off() || plan.isIpv6Ours()) {
            for (String link : plan.uplinks) {
                plan.change(LinkSetting.IPV6_ACCEPT_RA, link, 1, 2);
            }
            if (!plan.is(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS_IPV6)) {
                plan.changes.add(new Change.Set(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS_IPV6));
            }
            if (!plan.is(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, IPV6_FOR_WARREN)) {
                plan.changes.add(
                        new Change.Set(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, IPV6_FOR_WARREN));
            }
        }
        for (String link : plan.uplinks) {
            if (plan.is(LinkSetting.IPV4_FORWARDING, link, 0)) {
                plan.changes.add(new Change.Set(LinkSetting.IPV4_TAG, link, OURS));
                plan.changes.add(new Change.Set(LinkSetting.IPV4_FORWARDING, link, 1));
            }
        }
        return plan.changes;
    }

    /// The changes that disable what Warren enabled.
    ///
    /// @param kernel used only to read sysctls
    public static List<Change> off(Snapshot actual, Kernel kernel) throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        plan.change(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS, 0);
        plan.change(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS_IPV6, 0);
        if (plan.isIpv6Ours()) {
            plan.changes.add(new Change.Set(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, 0));
            // That write also resets the administrator's `force_forwarding`.
            for (String link : plan.ipv6Exceptions(actual).forced()) {
                plan.changes.add(new Change.Set(LinkSetting.IPV6_FORCE_FORWARDING, link, 1));
            }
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

    /// @param enabling whether [#on] follows
    public static Borrowed borrowed(Snapshot actual, Kernel kernel, boolean enabling)
            throws IOException {
        Forwarding plan = new Forwarding(actual, kernel);
        List<String> ipv4 = new ArrayList<>();
        if (!plan.isRouter()) {
            for (String link : plan.uplinks) {
                if (plan.isOurs(link) || plan.is(LinkSetting.IPV4_FORWARDING, link, 0)) {
                    ipv4.add(link);
                }
            }
        }
        boolean ipv6 = plan.isIpv6Ours() || (enabling && plan.isIpv6Off());
        return new Borrowed(ipv4, ipv6 ? plan.ipv6Exceptions(actual) : null);
    }

    private Ipv6Exceptions ipv6Exceptions(Snapshot actual) throws IOException {
        List<String> bridges =
                actual.links().stream()
                        .filter(it -> "bridge".equals(it.kind()))
                        .map(Link::name)
                        .filter(HostNetwork::isPlainName)
                        .toList();
        List<String> forced = new ArrayList<>();
        for (String link : Stream.concat(uplinks.stream(), bridges.stream()).toList()) {
            if (is(LinkSetting.IPV6_FORCE_FORWARDING, link, 1)) {
                forced.add(link);
            }
        }
        return new Ipv6Exceptions(forced, bridges);
    }

    private boolean isIpv6Off() throws IOException {
        return is(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, 0);
    }

    /// Version 0.3.0 wrote 1 and the tag [#OURS], which last until the host reboots.
    private boolean isIpv6Ours() throws IOException {
        return isOurs(Sysctl.ALL)
                || (is(LinkSetting.IPV4_TAG, Sysctl.ALL, OURS_IPV6)
                        && is(LinkSetting.IPV6_FORWARDING, Sysctl.ALL, IPV6_FOR_WARREN));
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

    private void change(LinkSetting setting, String link, int from, int to) throws IOException {
        if (is(setting, link, from)) {
            changes.add(new Change.Set(setting, link, to));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.route.Family;
import warren.linux.route.FdbEntry;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.Neighbour;
import warren.linux.route.NetworkMonitor;
import warren.linux.route.NetworkMonitor.Topic;
import warren.linux.route.Route;
import warren.linux.route.RouteFilter;
import warren.linux.route.Rtnetlink;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;
import warren.net.IpAddress;

/// The real network stack, of the namespace that the agent runs in.
public final class NetlinkKernel implements Kernel {
    private static final Set<Topic> SNAPSHOT_TOPICS =
            Set.of(Topic.LINKS, Topic.ADDRESSES, Topic.ROUTES);

    private final Rtnetlink rtnetlink;

    /// Only tells whether anything has changed, so its buffer is as small as the kernel allows.
    private final NetworkMonitor changes;

    /// The last snapshot, after whose start `changes` has all events.
    private WeakReference<@Nullable Snapshot> last = new WeakReference<>(null);

    private NetlinkKernel(Rtnetlink rtnetlink, NetworkMonitor changes) {
        this.rtnetlink = rtnetlink;
        this.changes = changes;
    }

    public static NetlinkKernel open() throws IOException {
        Rtnetlink rtnetlink = Rtnetlink.open();
        try {
            return new NetlinkKernel(rtnetlink, NetworkMonitor.open(SNAPSHOT_TOPICS, 0));
        } catch (IOException e) {
            rtnetlink.close();
            throw e;
        }
    }

    @Override
    public synchronized Snapshot snapshot() throws IOException {
        last.clear();
        boolean _ = changes.hasChanged();
        Snapshot snapshot = snapshot(RtnetlinkConstants.RT_TABLE_MAIN, List.of());
        last = new WeakReference<>(snapshot);
        return snapshot;
    }

    /// The VXLAN peers are read again, because the monitor ignores the many events of neighbours.
    @Override
    public synchronized Snapshot refresh(Snapshot earlier) throws IOException {
        return !last.refersTo(earlier) || changes.hasChanged() ? snapshot() : withPeers(earlier);
    }

    @Override
    public @Nullable Link link(String name) throws IOException {
        return rtnetlink.link(name);
    }

    @Override
    public Snapshot everything() throws IOException {
        return snapshot(
                RtnetlinkConstants.RT_TABLE_UNSPEC, rules().stream().map(RuleEntry::rule).toList());
    }

    @Override
    public List<RuleEntry> rules() throws IOException {
        List<RuleEntry> rules = new ArrayList<>();
        for (Family family : Family.values()) {
            try {
                rules.addAll(rtnetlink.ruleEntries(family));
            } catch (NetlinkException e) {
                if (e.errno() != Errno.EOPNOTSUPP && e.errno() != Errno.EAFNOSUPPORT) {
                    throw e;
                }
            }
        }
        return rules;
    }

    @Override
    public @Nullable Route routeTo(IpAddress address) throws IOException {
        return rtnetlink.routeTo(address, 0);
    }

    private Snapshot snapshot(int table, List<Rule> rules) throws IOException {
        List<Route> routes = new ArrayList<>();
        for (Family family : Family.values()) {
            routes.addAll(rtnetlink.routes(RouteFilter.all(family).inTable(table)));
        }
        List<Link> links = rtnetlink.links();
        return withPeers(new Snapshot(links, rtnetlink.addresses(), routes, rules, List.of()));
    }

    private Snapshot withPeers(Snapshot rest) throws IOException {
        Link vxlan = VxlanInterface.find(rest);
        return vxlan == null
                ? rest
                : new Snapshot(
                        rest.links(),
                        rest.addresses(),
                        rest.routes(),
                        rest.rules(),
                        peers(vxlan.index()));
    }

    private List<VxlanPeer> peers(int vxlan) throws IOException {
        Map<MacAddress, IpAddress> remotes = new HashMap<>();
        rtnetlink.fdb(vxlan).forEach(each -> remotes.put(each.linkAddress(), each.remote()));
        List<VxlanPeer> peers = new ArrayList<>();
        for (Neighbour each : rtnetlink.neighbours()) {
            MacAddress mac = each.linkAddress();
            IpAddress remote = mac == null ? null : remotes.get(mac);
            if (each.link() == vxlan && mac != null && remote != null) {
                peers.add(new VxlanPeer(vxlan, each.address(), mac, remote));
            }
        }
        return peers;
    }

    @Override
    public synchronized void apply(Change change) throws IOException {
        last.clear(); // not every change is an event
        switch (change) {
            case Change.AddLink(var link) -> rtnetlink.linkAdd(link);
            case Change.SetLink(var link, var settings) -> rtnetlink.linkSet(link, settings);
            case Change.DeleteLink(var link) -> rtnetlink.linkDelete(link);
            case Change.IsolatePort(var link) -> isolate(link);
            case Change.AddAddress(var address) -> rtnetlink.addressReplace(address);
            case Change.DeleteAddress(var address) -> rtnetlink.addressDelete(address);
            case Change.AddRoute(var route) -> addRoute(route);
            case Change.ReplaceRoute(var route) -> rtnetlink.routeReplace(route);
            case Change.DeleteRoute(var route) -> rtnetlink.routeDelete(route);
            case Change.AddRule(var rule) -> rtnetlink.ruleAdd(rule);
            case Change.DeleteRule(var rule) -> rtnetlink.ruleDelete(rule);
            case Change.SetPeer(var peer) -> {
                rtnetlink.fdbReplace(fdbEntry(peer));
                rtnetlink.neighbourReplace(neighbour(peer));
            }
            case Change.DeletePeer(var peer) -> {
                rtnetlink.neighbourDelete(neighbour(peer));
                rtnetlink.fdbDelete(fdbEntry(peer));
            }
            case Change.Set(var setting, var link, int value) ->
                    write(Sysctl.of(setting, link), value);
        }
    }

    private void isolate(int port) throws IOException {
        try {
            rtnetlink.isolate(port);
        } catch (NetlinkException e) {
            if (e.errno() != Errno.ENODEV) { // its container has just exited
                throw e;
            }
        }
    }

    /// Ignores a link that has disappeared.
    private static void write(Sysctl setting, int value) throws IOException {
        try {
            setting.write(value);
        } catch (IOException e) {
            if (setting.find() != null) {
                throw e;
            }
        }
    }

    private static FdbEntry fdbEntry(VxlanPeer peer) {
        return new FdbEntry(peer.link(), peer.linkAddress(), peer.remote());
    }

    private static Neighbour neighbour(VxlanPeer peer) {
        return Neighbour.permanent(peer.link(), peer.gateway(), peer.linkAddress());
    }

    private void addRoute(Route route) throws IOException {
        try {
            rtnetlink.routeAdd(route);
        } catch (NetlinkException e) {
            if (e.errno() == Errno.EEXIST) {
                throw new IOException(
                        "a route to "
                                + route.destination()
                                + " with metric "
                                + route.priority()
                                + " already exists and is not Warren's; remove it, or change its metric",
                        e);
            }
            throw e;
        }
    }

    @Override
    public @Nullable Integer setting(LinkSetting setting, String link) throws IOException {
        return Sysctl.of(setting, link).find();
    }

    @Override
    public void close() {
        changes.close();
        rtnetlink.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.SettingParsers;
import warren.agent.base.store.SettingsFile;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.membership.peer.PublicAddresses;
import warren.cluster.node.NodeContent;
import warren.cluster.node.RecordBudget;
import warren.control.RefusedException;
import warren.control.TrustRequest;
import warren.net.IpPrefix;

/// The subnets that this node trusts: those in its configuration, and those saved by `warren
/// trust`. Changed on the reconcile loop, read by any thread.
public record TrustedSubnets(List<IpPrefix> configured, IpPrefix overlay, SettingsFile settings) {

    public List<IpPrefix> all() {
        return Stream.concat(configured.stream(), settings.current().trusted().stream())
                .distinct()
                .toList();
    }

    /// Applies a `warren trust` request. Idempotent.
    ///
    /// @param recordExcess the [RecordBudget#excess] of the node record with the given subnets
    void change(TrustRequest request, HostNetwork host, ToIntFunction<List<IpPrefix>> recordExcess)
            throws IOException {
        IpPrefix subnet = parse(request.subnet(), host);
        if (!request.remove() && host.ownAddresses().stream().noneMatch(subnet::contains)) {
            throw RefusedException.of("this machine has no address in " + subnet, advice(host));
        }
        List<IpPrefix> saved = new ArrayList<>(settings.current().trusted());
        saved.remove(subnet);
        if (request.remove() && configured.contains(subnet)) {
            throw RefusedException.of(
                    subnet + " is trusted by " + AgentConfig.FILE,
                    "remove it there, and restart the agent");
        }
        if (!request.remove() && !configured.contains(subnet)) {
            saved.add(subnet);
            if (saved.size() + configured.size() > NodeContent.MAX_TRUSTED) {
                throw RefusedException.of(
                        "a node trusts at most " + NodeContent.MAX_TRUSTED + " subnets",
                        "remove one with `warren trust SUBNET --remove`");
            }
            int excess =
                    recordExcess.applyAsInt(
                            Stream.concat(configured.stream(), saved.stream()).distinct().toList());
            if (excess > 0 && !settings.current().trusted().contains(subnet)) {
                throw RefusedException.of(
                        RecordBudget.overflow("trusting " + subnet, excess), RecordBudget.REMEDY);
            }
        }
        settings.save(settings.current().withTrusted(saved));
    }

    private IpPrefix parse(String text, HostNetwork host) throws RefusedException {
        try {
            IpPrefix subnet = SettingParsers.trustedSubnet(text);
            if (subnet.overlaps(overlay)) {
                throw RefusedException.of(
                        subnet + " overlaps the overlay network " + overlay, advice(host));
            }
            return subnet;
        } catch (IllegalArgumentException e) {
            throw RefusedException.of("invalid trusted subnet: " + e.getMessage(), advice(host));
        }
    }

    /// Reads the routes, because `ip addr` shows only a /32 on many cloud servers. A public subnet
    /// is not suggested, since it is usually shared with the provider's other customers.
    private static String advice(HostNetwork host) {
        List<String> subnets =
                host.ownSubnets(SettingParsers.WIDEST_TRUSTED).stream()
                        .filter(subnet -> !PublicAddresses.isPublic(subnet.address()))
                        .map(IpPrefix::toString)
                        .toList();
        return "specify the subnet of the LAN or private network, the same on all its nodes"
                + (subnets.isEmpty()
                        ? ", such as 10.0.0.0/24; `ip route` shows it"
                        : "; this host's routes suggest " + String.join(" or ", subnets));
    }
}

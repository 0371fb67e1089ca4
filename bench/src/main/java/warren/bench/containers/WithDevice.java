// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import warren.control.DeviceRequest;
import warren.control.NewDevice;
import warren.lab.WarrenNode;

/// A laptop, which is `ca` itself, that reaches a container on its gateway. Both ends run Warren's
/// userspace tunnel, because a slower client would hide the gateway's cost.
final class WithDevice {
    private WithDevice() {}

    static TwoHosts warren() {
        TwoHosts hosts = TwoHosts.bare("Warren, device");
        WarrenNode gateway = new WarrenNode(hosts.b(), TwoHosts.LAUNCHER);
        gateway.init();
        gateway.container("cb", TwoHosts.CB);
        NewDevice added =
                gateway.ask(
                        agent ->
                                agent.addDevice(
                                        new DeviceRequest("laptop", null, null, null, true, null)));
        ByHand.startUserspaceTunnel(hosts.a());
        hosts.a().write("/run/wg0.conf", added.configuration());
        hosts.a()
                .sh(
                        "wg-quick strip /run/wg0.conf >/run/stripped; wg setconf wg0 /run/stripped; ip route add "
                                + TwoHosts.CB
                                + " dev wg0");
        return asLaptop(hosts, added.device().address());
    }

    /// The gateway has no firewall.
    static TwoHosts plainPeer() {
        TwoHosts hosts = TwoHosts.bare("plain WireGuard peer");
        ByHand.addContainer(hosts.b(), "cb", TwoHosts.CB);
        ByHand.startUserspaceTunnel(hosts.a());
        ByHand.startUserspaceTunnel(hosts.b());
        ByHand.addPeer(hosts.a(), hosts.b(), 2, TwoHosts.CB);
        ByHand.addPeer(hosts.b(), hosts.a(), 1, TwoHosts.CA);
        hosts.b().sh("ip link set wg0 mtu 1280");
        return asLaptop(hosts, TwoHosts.CA);
    }

    private static TwoHosts asLaptop(TwoHosts hosts, String address) {
        hosts.a()
                .sh(
                        "ip link set wg0 mtu 1280; ip addr add "
                                + address
                                + "/32 dev wg0; ip netns attach ca 1");
        return hosts;
    }
}

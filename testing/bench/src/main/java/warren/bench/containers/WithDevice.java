// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import warren.control.DeviceRequest;
import warren.control.InitRequest;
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
        connectLaptop(hosts, gateway);
        return hosts;
    }

    /// Makes the first of the hosts a device of the gateway.
    static void connectLaptop(TwoHosts hosts, WarrenNode gateway) {
        NewDevice added = addDevice(gateway);
        ByHand.startUserspaceTunnel(hosts.a());
        hosts.a().write("/run/wg0.conf", added.configuration());
        hosts.a()
                .sh(
                        "wg-quick strip /run/wg0.conf >/run/stripped; wg setconf wg0 /run/stripped; ip route add "
                                + TwoHosts.CB
                                + " dev wg0");
        makeLaptop(hosts, added.device().address());
    }

    /// A manually configured tunnel and container on a gateway, outside its overlay network.
    static TwoHosts plainPeer() {
        TwoHosts hosts = TwoHosts.bare("plain WireGuard peer of a gateway");
        WarrenNode gateway = new WarrenNode(hosts.b(), TwoHosts.LAUNCHER);
        hosts.b()
                .write(
                        "/etc/warren/agent.conf",
                        WarrenNode.CONFIGURATION + "interface = warren0\nport = 51830\n");
        gateway.startAgent();
        connect(hosts);
        gateway.ask(agent -> agent.init(new InitRequest("b", "10.200.0.0/16", List.of(), false)));
        gateway.container("idle", null);
        NewDevice _ = addDevice(gateway);
        return hosts;
    }

    static TwoHosts withoutFirewall() {
        TwoHosts hosts = TwoHosts.bare("the same without Warren or a firewall");
        connect(hosts);
        return hosts;
    }

    private static NewDevice addDevice(WarrenNode gateway) {
        var request = new DeviceRequest("laptop", null, null, null, true, null);
        return gateway.ask(agent -> agent.addDevice(request));
    }

    private static void connect(TwoHosts hosts) {
        ByHand.addContainer(hosts.b(), "cb", TwoHosts.CB);
        ByHand.startUserspaceTunnel(hosts.a());
        ByHand.startUserspaceTunnel(hosts.b());
        ByHand.addPeer(hosts.a(), hosts.b(), 2, TwoHosts.CB);
        ByHand.addPeer(hosts.b(), hosts.a(), 1, TwoHosts.CA);
        hosts.b().sh("ip link set wg0 mtu 1280");
        makeLaptop(hosts, TwoHosts.CA);
    }

    private static void makeLaptop(TwoHosts hosts, String address) {
        hosts.a()
                .sh(
                        "ip link set wg0 mtu 1280; ip addr add "
                                + address
                                + "/32 dev wg0; ip netns attach ca 1");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.Locale;

/// How a machine is connected to a [Lan]. The machine keeps its IPv4 address in each case.
public enum Wiring {
    /// A veth pair with all offloads, which large packets cross without segmentation or checksums.
    VETH(""),

    /// Like a NIC without offloads for tunnels: the host segments packets and computes checksums in
    /// software, and merges what it receives.
    NO_OFFLOADS("ethtool -K eth0 tx off tx-udp-segmentation off gro on >/dev/null"),

    /// Like a cloud's private network: a /32 address, and a route to the subnet through a gateway.
    GATEWAY(
            """
            ip address flush dev eth0 scope global
            ip address add $subnet.$host/32 dev eth0
            ip route add $subnet.254 dev eth0
            ip route add $subnet.0/24 via $subnet.254
            """),

    /// Like a host of virtual machines: the address is on a bridge, and the NIC is its port.
    BRIDGE(
            """
            ip address flush dev eth0 scope global
            ip link add vmbr0 up type bridge
            ip link set eth0 master vmbr0
            ip address add $subnet.$host/24 dev vmbr0
            ip route add default via $subnet.254
            """);

    private final String onMachine;

    Wiring(String onMachine) {
        this.onMachine = onMachine;
    }

    /// Changes a machine that has just been connected by its `eth0`.
    ///
    /// @param segment the machine with the LAN's bridge
    /// @param subnet the first three bytes of the LAN's addresses
    void apply(Machine machine, Machine segment, String subnet, int host) {
        machine.sh(onMachine.replace("$subnet", subnet).replace("$host", String.valueOf(host)));
        if (this == NO_OFFLOADS) { // a veth merges packets only if its peer cannot segment them
            segment.sh("ethtool -K port" + host + " tx off tx-udp-segmentation off >/dev/null");
        } else if (this == GATEWAY) {
            segment.sh(
                    """
                    ip address replace %s.254/24 dev br0
                    cd /proc/sys/net/ipv4
                    echo 1 >ip_forward
                    echo 0 | tee conf/all/send_redirects conf/br0/send_redirects
                    """
                            .formatted(subnet));
        }
    }

    /// As in the options of the benchmarks, such as `no-offloads`.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

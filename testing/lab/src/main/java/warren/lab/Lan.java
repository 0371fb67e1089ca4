// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An Ethernet segment: a bridge on its own machine, and the machines connected to it. Closing the
/// segment closes them all.
///
///     machine a          lan            machine b
///     eth0 10.9.0.1 ──── br0 ──── eth0 10.9.0.2
///          fd09::1                     fd09::2
public final class Lan implements AutoCloseable {
    private final Machine bridge = new Machine("lan");
    private final List<Machine> machines = new ArrayList<>();
    private final Map<Integer, DelayLine> delays = new HashMap<>();
    private final int number;

    public Lan() {
        this(9);
    }

    /// @param number from 1 to 99; replaces the 9 above
    public Lan(int number) {
        this.number = number;
        bridge.sh("ip link add br0 type bridge mcast_snooping 0 && ip link set br0 up");
    }

    /// The machine with the bridge `br0`, on which all traffic of the segment can be captured.
    public Machine bridge() {
        return bridge;
    }

    /// Creates a machine whose `eth0` has `10.9.0.HOST/24` and `fd09::HOST/64`.
    public Machine machine(String name, int host) {
        Machine machine = new Machine(name);
        machines.add(machine);
        plug(machine, "eth0", host);
        return machine;
    }

    /// Like [#machine(String, int)], with another kind of connection.
    public Machine machine(String name, int host, Wiring wiring) {
        Machine machine = machine(name, host);
        wiring.apply(machine, bridge, "10." + number + ".0", host);
        return machine;
    }

    /// Gives a machine, possibly on another LAN, an interface here with the addresses of `host`.
    void plug(Machine machine, String link, int host) {
        Machine.connect(machine, link, bridge, "port" + host);
        bridge.sh("ip link set port" + host + " master br0 up");
        machine.sh(
                "ip addr add 10.%1$d.0.%2$d/24 dev %3$s; ip addr add fd%1$02d::%2$x/64 dev %3$s nodad; ip link set %3$s up"
                        .formatted(number, host, link));
    }

    /// Creates a machine that is the default gateway of all machines connected before it.
    public Machine gateway(String name, int host) {
        for (Machine machine : machines) {
            machine.sh(
                    "ip route add default via 10.%1$d.0.%2$d; ip route add default via fd%1$02d::%2$x"
                            .formatted(number, host));
        }
        return machine(name, host);
    }

    /// Disconnects or reconnects a machine's cable.
    public void cable(int host, boolean connected) {
        bridge.sh("ip link set port" + host + (connected ? " up" : " down"));
    }

    /// Adds this time to every round trip of a machine, by delaying the packets that it receives.
    /// Zero removes the delay.
    public void delay(int host, Duration roundTrip) {
        DelayLine previous = delays.remove(host);
        if (previous != null) {
            previous.close();
        }
        if (roundTrip.isPositive()) {
            delays.put(host, new DelayLine(bridge, "port" + host, roundTrip));
        }
    }

    @Override
    public void close() {
        try (bridge) {
            List<AutoCloseable> parts = new ArrayList<>(delays.values());
            delays.clear();
            parts.addAll(machines);
            Resources.closeAll(parts);
        }
    }
}

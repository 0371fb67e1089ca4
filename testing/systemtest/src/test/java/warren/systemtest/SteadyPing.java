// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// Pings from a container to an address, by default twenty times a second, during an event that
/// must not lose a packet.
public final class SteadyPing {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int SOME = 20;

    private final Running ping;

    /// Starts pinging. Returns after a few replies.
    public SteadyPing(WarrenNode from, String container, String address) {
        this(from, container, address, 20);
    }

    public SteadyPing(WarrenNode from, String container, String address, int perSecond) {
        this(from.machine(), "ip netns exec " + container + " ", address, perSecond);
    }

    /// From the machine itself.
    public SteadyPing(Machine machine, String address) {
        this(machine, "", address, 20);
    }

    private SteadyPing(Machine machine, String prefix, String address, int perSecond) {
        ping =
                machine.start(
                        machine.file("/run/ping-" + System.nanoTime()),
                        (prefix + "ping -i " + 1.0 / perSecond + " " + address).split(" "));
        awaitMore();
    }

    private void awaitMore() {
        int enough = answered().size() + SOME;
        Await.until("pings are answered", TIMEOUT, () -> answered().size() >= enough, ping::output);
    }

    /// Stops after a few more replies.
    ///
    /// @return the numbers of the unanswered pings, up to the last answered one; later pings may
    ///     still have been in flight
    public List<Integer> unanswered() {
        awaitMore();
        ping.signal("INT");
        NavigableSet<Integer> answered = answered();
        return IntStream.rangeClosed(1, answered.last())
                .filter(number -> !answered.contains(number))
                .boxed()
                .toList();
    }

    private NavigableSet<Integer> answered() {
        NavigableSet<Integer> numbers = new TreeSet<>();
        ping.output()
                .lines()
                .filter(line -> line.matches(".*icmp_seq=[0-9]+ ttl=.*"))
                .forEach(
                        line ->
                                numbers.add(
                                        Integer.valueOf(
                                                line.replaceFirst(
                                                        ".*icmp_seq=([0-9]+) .*", "$1"))));
        return numbers;
    }
}

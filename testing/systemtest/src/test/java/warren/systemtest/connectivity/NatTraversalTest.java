// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Paths;

/// A cluster with a node behind each NAT type. Every node reaches every other, directly where the
/// NATs allow it. Prints the paths, and how long a new node takes to connect.
///
/// The property `warren.nats` is the number of nodes of each kind: 1 by default, 2 by `./dev test
/// --all`, which also pairs each kind with itself. `warren.megabytes` is what each pair sends by
/// TCP: 1, or 100.
///
///     hub 10.9.0.1 ─┬─ NAT ─ port 10.1.0.2, neighbour 10.1.0.3
///                   ├─ NAT ─ symmetric 10.2.0.2
///                   ├─ NAT ─ NAT ─ double 10.3.0.2
///                   ┊
@Tag("root")
@Tag("scalable")
@Tag("long")
final class NatTraversalTest {
    private static final int COUNT = Integer.getInteger("warren.nats", 1);

    private static final int MEGABYTES = Integer.getInteger("warren.megabytes", 1);

    private enum Kind {
        PUBLIC,
        FULL_CONE,
        ADDRESS_RESTRICTED,
        PORT_RESTRICTED,

        /// On the same LAN as the previous kind. Both use the same port, so their NAT remaps this
        /// one's port for each destination that they share.
        NEIGHBOUR,

        /// Behind two nested NATs.
        DOUBLE,
        SYMMETRIC;

        /// Whether hole punching works between the two kinds.
        boolean isDirectTo(Kind other) {
            return compareTo(PORT_RESTRICTED) < 0
                    || other.compareTo(PORT_RESTRICTED) < 0
                    || (!changesPorts() && !other.changesPorts());
        }

        private boolean changesPorts() {
            return this == SYMMETRIC || this == NEIGHBOUR;
        }
    }

    private static final String IPERF_PORT = "serve-nodes = 5201";

    private record Member(Kind kind, int site, WarrenNode node, String address) {}

    @AutoClose private final Lans lans = new Lans();
    private final Lan internet = lans.add(9);
    private final List<Member> members = new ArrayList<>();
    private int sites = 9;

    @Test
    void everyNodeReachesEveryOther() {
        WarrenNode hub = Dist.node(internet, "hub", 1);
        hub.configure(IPERF_PORT);
        hub.init();
        members.add(new Member(Kind.PUBLIC, 0, hub, address(hub)));
        serve(hub);
        for (int i = 1; i <= COUNT; i++) {
            join(Kind.FULL_CONE, behind(List.of("full" + i), Nat.FULL_CONE));
            join(Kind.ADDRESS_RESTRICTED, behind(List.of("address" + i), Nat.ADDRESS_RESTRICTED));
            var shared = behind(List.of("port" + i, "neighbour" + i), Nat.PORT_RESTRICTED);
            join(Kind.PORT_RESTRICTED, shared.subList(0, 1));
            join(Kind.NEIGHBOUR, shared.subList(1, 2));
            join(
                    Kind.DOUBLE,
                    behind(List.of("double" + i), Nat.PORT_RESTRICTED, Nat.PORT_RESTRICTED));
            join(Kind.SYMMETRIC, behind(List.of("symmetric" + i), Nat.SYMMETRIC));
        }
        for (Member from : members) {
            for (Member to : members) {
                if (!from.equals(to)) {
                    check(from, to);
                }
            }
        }
    }

    /// Creates nodes on one LAN, and NATs between it and the internet, the innermost first.
    private List<WarrenNode> behind(List<String> names, Nat... nats) {
        Lan inside = lans.add(++sites);
        List<WarrenNode> nodes = new ArrayList<>();
        for (String name : names) {
            nodes.add(Dist.node(inside, name, 2 + nodes.size()));
        }
        for (int i = 0; i < nats.length - 1; i++) {
            Lan next = lans.add(++sites);
            Machine router = nats[i].between(inside, next, 2);
            router.sh("ip route add default via 10.%d.0.1".formatted(sites));
            inside = next;
        }
        nats[nats.length - 1].between(inside, internet, sites);
        return nodes;
    }

    private static String address(WarrenNode node) {
        try {
            return Objects.requireNonNull(node.control().status().node()).address();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void join(Kind kind, List<WarrenNode> nodes) {
        WarrenNode node = nodes.getFirst();
        node.configure(IPERF_PORT);
        node.join(members.getFirst().node());
        long joined = System.nanoTime();
        Member member = new Member(kind, sites, node, address(node));
        for (Member other : members) {
            await(member, other, "ping", "-c1", "-W1", other.address());
        }
        System.out.printf(
                "%s reaches all %d others %d ms after it joined%n",
                node.machine().name(),
                members.size(),
                NANOSECONDS.toMillis(System.nanoTime() - joined));
        members.add(member);
        serve(node);
    }

    private static void serve(WarrenNode node) {
        node.machine().start(node.machine().file("/run/iperf"), "iperf3", "-s");
    }

    private static void await(Member from, Member to, String... command) {
        Await.until(
                from.node().machine().name()
                        + " reaches "
                        + to.node().machine().name()
                        + " by "
                        + command[0],
                Duration.ofMinutes(1),
                () -> from.node().machine().succeeds(command),
                () -> evidence(from) + evidence(to));
    }

    private static String evidence(Member member) {
        return member.node().warren("peers").out() + member.node().log();
    }

    private static void check(Member from, Member to) {
        await(from, to, "ping", "-c1", "-W1", to.address());
        await(from, to, "iperf3", "-c", to.address(), "-n", MEGABYTES + "M");
        boolean direct = from.site() == to.site() || from.kind().isDirectTo(to.kind());
        String name = to.node().machine().name();
        long reached = System.nanoTime();
        Paths.await(
                from.node(),
                name,
                direct ? "direct" : "relayed",
                path -> path.equals("direct") || (!direct && path.startsWith("relayed by ")));
        try {
            System.out.printf(
                    "%s to %s: %s, %d ms later%n",
                    from.node().machine().name(),
                    name,
                    Paths.path(from.node().control(), name),
                    NANOSECONDS.toMillis(System.nanoTime() - reached));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

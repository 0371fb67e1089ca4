// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.reconcile.ContainerEvents.Concern;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;
import warren.linux.route.Route;
import warren.net.IpPrefix;

class ContainerEventsTest {
    private static final Link UPLINK = link(2, "eth0", null, true);
    private static final Link BRIDGE = link(3, "docker0", "bridge", false);
    private static final List<Link> CONTAINERS =
            IntStream.range(100, 300)
                    .mapToObj(
                            it ->
                                    new Link(
                                            it,
                                            "wr" + it,
                                            "veth",
                                            1500,
                                            true,
                                            true,
                                            null,
                                            Kernel.ALIAS,
                                            0,
                                            0,
                                            -1))
                    .toList();
    private static final Link OWN = CONTAINERS.getLast();
    private static final Link FOREIGN = link(5, "veth1a2b3c", "veth", true);

    private final LinkAudit audit = new LinkAudit();
    private final ContainerEvents events = new ContainerEvents(audit);

    private static Link link(int index, String name, String kind, boolean carrier) {
        return new Link(index, name, kind, 1500, true, carrier, null, null, 0, 0, -1);
    }

    @CanIgnoreReturnValue
    private IntPredicate reset() {
        return startPass().hostEnd();
    }

    @CanIgnoreReturnValue
    private LinkAudit.Unchanged startPass() {
        List<Link> links = Stream.concat(Stream.of(UPLINK, BRIDGE), CONTAINERS.stream()).toList();
        var snapshot = new Snapshot(links, List.of(), List.of(), List.of(), List.of());
        events.reset(snapshot);
        return audit.start(snapshot);
    }

    private static List<Link> changed(IntPredicate unchanged) {
        return CONTAINERS.stream().filter(it -> !unchanged.test(it.index())).toList();
    }

    @Test
    void auditsReadEveryLinkInTurnHoweverManyPassesRunBetweenThem() {
        startPass();
        for (int round = 0; round < 10; round++) {
            assertEquals(List.of(), changed(startPass().bothEnds()));
            audit.request();
            LinkAudit.Unchanged unchanged = startPass();
            assertEquals(CONTAINERS, changed(unchanged.bothEnds()));
            assertEquals(
                    CONTAINERS.subList(20 * round, 20 * round + 20), changed(unchanged.hostEnd()));
        }
    }

    private static NetworkEvent route(String destination, Link link) {
        return new NetworkEvent.RouteChanged(
                Route.to(IpPrefix.parse(destination)).dev(link.index()).build());
    }

    @Test
    void aContainerOnDockersBridgeNeedsNoPass() {
        reset();
        for (NetworkEvent event :
                List.of(
                        new NetworkEvent.SettingsChanged(FOREIGN.index()),
                        new NetworkEvent.LinkChanged(FOREIGN),
                        new NetworkEvent.LinkChanged(link(3, "docker0", "bridge", true)),
                        route("fe80::/64", FOREIGN),
                        route("fe80::/64", BRIDGE),
                        new NetworkEvent.LinkRemoved(FOREIGN),
                        route("ff00::/8", FOREIGN))) {
            assertEquals(Concern.NOTHING, events.accept(event), event.toString());
        }
        assertTrue(reset().test(OWN.index()));
    }

    @Test
    void anythingElseNeedsAPass() {
        reset();
        assertEquals(Concern.NOTHING, events.accept(new NetworkEvent.LinkChanged(FOREIGN)));
        assertEquals(Concern.ROUTINE, events.accept(route("10.100.0.0/24", FOREIGN)));
        assertEquals(Concern.ROUTINE, events.accept(new NetworkEvent.SettingsChanged(OWN.index())));
        IntPredicate unchanged = reset();
        assertFalse(unchanged.test(OWN.index()));
        assertTrue(unchanged.test(CONTAINERS.getFirst().index()));

        for (NetworkEvent event :
                List.of(
                        route("172.17.0.0/16", BRIDGE),
                        route("fe80::/64", UPLINK),
                        new NetworkEvent.LinkChanged(link(6, "br-0123456789ab", "bridge", false)),
                        new NetworkEvent.LinkChanged(link(2, "eth0", null, false)),
                        NetworkEvent.Resync.OVERFLOW)) {
            assertEquals(Concern.HOST, events.accept(event), event.toString());
            assertEquals(
                    event instanceof NetworkEvent.Resync,
                    !reset().test(OWN.index()),
                    event.toString());
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.Errno;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.linux.testing.PrivateNetwork;
import warren.linux.tun.Tun;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.tunnel.uapi.UapiLine;
import warren.wireguard.JceAead;
import warren.wireguard.Peer;
import warren.wireguard.WireguardInterface;

@Tag("root")
class InterfaceControlTest {
    @TempDir Path directory;

    private record State(boolean up, boolean sending, boolean receiving) {
        static State of(WireguardInterface device, LaneSocket socket) {
            try (Arena arena = Arena.ofConfined()) {
                boolean polled = socket.addTo(new Poll(arena, 1), true) >= 0;
                return new State(device.isUp(), socket.portNumber() != 0, polled);
            }
        }
    }

    /// The packet loops run while the device comes up. A handshake initiation that they cannot send
    /// yet, or receive too early, is repeated only after five seconds.
    @Test
    void socketsSendBeforeTheDeviceIsUpAndReceiveOnlyAfterwards() throws Exception {
        try (PrivateNetwork network = PrivateNetwork.create("wtn-control")) {
            assertEquals(
                    List.of(new State(false, true, false), new State(true, true, true)),
                    network.call(() -> statesWhileComingUp((_, _) -> {})));
        }
    }

    /// The second route change falls into the pause between two checks of all endpoints.
    @Test
    void aSourceAddressLearnedDuringABurstOfRouteChangesIsForgotten() throws Exception {
        Endpoint remote = Endpoint.of(IpAddress.parse("192.0.2.1"), 1);
        Endpoint learned = new Endpoint(remote.address(), 1, 0, IpAddress.parse("192.0.2.2"), 1);
        try (PrivateNetwork network = PrivateNetwork.create("wtn-control")) {
            var _ =
                    network.call(
                            () ->
                                    statesWhileComingUp(
                                            (device, control) -> {
                                                Peer peer =
                                                        device.addPeer(
                                                                new PublicKey(
                                                                        HexFormat.of()
                                                                                .parseHex(
                                                                                        "09"
                                                                                                .repeat(
                                                                                                        32))));
                                                control.followRoutes();
                                                peer.setEndpoint(learned, 0);
                                                assertEquals(learned, peer.endpoint());

                                                control.followRoutes();
                                                long _ = control.onTimer();

                                                assertEquals(remote, peer.endpoint());
                                            }));
        }
    }

    @Test
    void nothingIsReceivedBeforeRootIsDroppedAndThePortThenStays() throws Exception {
        List<State> atDrop = new ArrayList<>();
        try (PrivateNetwork network = PrivateNetwork.create("wtn-control");
                DatagramSocket taken = network.call(() -> new DatagramSocket(1000))) {
            List<UapiLine> takenPort = List.of(new UapiLine.SetListenPort(taken.getLocalPort()));
            BiConsumer<WireguardInterface, InterfaceControl> steps =
                    (device, control) -> {
                        assertEquals(Errno.EADDRINUSE, control.apply(takenPort));
                        assertFalse(device.isUp());

                        assertEquals(0, control.apply(List.of(new UapiLine.SetListenPort(1001))));
                        assertTrue(device.isUp());

                        assertEquals(Errno.EADDRINUSE, control.apply(takenPort));
                        assertEquals(
                                Errno.EPERM,
                                control.apply(List.of(new UapiLine.SetListenPort(1002))));
                        assertEquals(
                                Errno.EPERM, control.apply(List.of(new UapiLine.SetFwmark(1))));
                        assertEquals(1001, control.state().listenPort());
                    };
            var _ = network.call(() -> statesWhileComingUp(steps, atDrop::add));
        }
        assertEquals(List.of(new State(false, false, false)), atDrop);
    }

    private List<State> statesWhileComingUp(BiConsumer<WireguardInterface, InterfaceControl> onceUp)
            throws IOException {
        return statesWhileComingUp(onceUp, null);
    }

    /// Samples the state whenever the control reads its clock, as it does just before
    /// `WireguardInterface.up`.
    private List<State> statesWhileComingUp(
            BiConsumer<WireguardInterface, InterfaceControl> onceUp, Consumer<State> dropRoot)
            throws IOException {
        var timestamps = new StoredTimestamps(InstantSource.system(), directory);
        var device =
                new WireguardInterface(
                        new JceAead(),
                        1,
                        new Random(1)::nextBytes,
                        timestamps,
                        InstantSource.system());
        Set<State> states = new LinkedHashSet<>();
        try (Arena arena = Arena.ofConfined();
                Tun tun = Tun.open("wtnac");
                Rtnetlink netlink = Rtnetlink.open();
                TunnelRoutes inner = TunnelRoutes.open(tun.index());
                EventFd changed = EventFd.open();
                LaneSocket socket = new LaneSocket(changed, false)) {
            LongSupplier clock =
                    () -> {
                        states.add(State.of(device, socket));
                        return 0;
                    };
            var control =
                    new InterfaceControl(
                            device,
                            timestamps,
                            new TunLink(tun, new Shutdown()),
                            new ListenPort(List.of(socket)),
                            inner,
                            new Sender(arena, socket, new SendErrors(), false),
                            clock,
                            dropRoot == null
                                    ? null
                                    : () -> dropRoot.accept(State.of(device, socket)));
            netlink.linkSet(tun.index(), LinkSettings.NONE.withUp(true));
            control.followInterface();
            onceUp.accept(device, control);
        }
        return List.copyOf(states);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// It keeps the tunnel contract, and starts with its predecessor's state.
class MigratingTunnelTest extends TunnelContract {
    private static final PublicKey HEARD = new PublicKey(bytes(3));
    private static final PublicKey SILENT = new PublicKey(bytes(5));
    private static final Endpoint ROAMED = Endpoint.of(IpAddress.parse("192.0.2.9"), 4711);

    private final FakeTunnel former = new FakeTunnel();
    private final FakeTunnel chosen = new FakeTunnel();
    private final MigratingTunnel tunnel = new MigratingTunnel(chosen, former);

    @Override
    Tunnel tunnel() {
        return tunnel;
    }

    @Test
    void migratesKeyPortAndPeers() throws IOException {
        former.ensure();
        former.apply(
                InterfaceConfig.unchanged()
                        .withPrivateKey(new PrivateKey(bytes(9)))
                        .withListenPort(51899)
                        .withPeers(List.of(peer(HEARD, "10.100.0.2"), peer(SILENT, "10.100.0.3"))));
        former.roam(HEARD, ROAMED, Instant.now());

        assertEquals(Tunnel.Found.STARTED, tunnel.ensure());

        assertThrows(IOException.class, former::state);
        InterfaceState state = tunnel.state();
        assertEquals(new PrivateKey(bytes(9)), state.privateKey());
        assertEquals(51899, state.listenPort());
        PeerState heard = state.peer(HEARD).orElseThrow();
        assertEquals(ROAMED, heard.endpoint());
        assertEquals(new PresharedKey(bytes(7)), heard.presharedKey());
        assertEquals(List.of(IpPrefix.parse("10.100.0.2")), heard.allowedIps());
        assertEquals(25, heard.persistentKeepalive(), "it is greeted at once");
        assertEquals(0, state.peer(SILENT).orElseThrow().persistentKeepalive());
    }

    private static PeerConfig peer(PublicKey key, String address) {
        return PeerConfig.of(key)
                .withPresharedKey(new PresharedKey(bytes(7)))
                .withAllowedIps(List.of(IpPrefix.parse(address)));
    }

    private static byte[] bytes(int value) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.container.Containers;
import warren.agent.machine.container.FakeAttacher;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.store.PendingPeer;
import warren.net.IpPrefix;

final class MigratedAddressesTest {
    private final Random random = new Random(1);
    private final Identity identity = Identity.generate(random);

    @TempDir Path directory;

    @Test
    void claimsNoBlockOfAPendingPeer() throws IOException {
        Containers containers = open(true);
        List<IpPrefix> taken =
                Stream.of("10.100.0.0/17", "10.100.128.0/18").map(IpPrefix::parse).toList();
        containers.avoid(
                () -> List.of(new PendingPeer(identity.key(), "old", List.of(), taken, true)));
        containers.settle(List.of(), 0);
        assertTrue(OverlayNetwork.DEFAULT.separate().contains(containers.hostAddress()));

        // Once the last quarter is isolated, the host's own address must move out of it.
        Containers later = open(false);
        later.settle(List.of(), 0);
        assertTrue(OverlayNetwork.DEFAULT.common().isUsable(later.hostAddress()));
    }

    @Test
    void theAddressesOfAPendingPeerAreFreeOnceItIsForgotten() throws IOException {
        Containers containers = open(false);
        List<IpPrefix> all = List.of(OverlayNetwork.DEFAULT.prefix());
        List<PendingPeer> pending =
                new ArrayList<>(
                        List.of(new PendingPeer(identity.key(), "old", List.of(), all, true)));
        containers.avoid(() -> pending);
        containers.settle(List.of(), 0);
        assertNull(containers.hostAddress());

        pending.clear();
        containers.settle(List.of(), 0);

        assertNotNull(containers.hostAddress());
    }

    private Containers open(boolean flat) throws IOException {
        return new Containers(
                StateDirectory.open(directory),
                new FakeAttacher(null),
                new ClusterId(1),
                new OverlayNetwork(OverlayNetwork.DEFAULT.prefix(), flat),
                identity.id(),
                random);
    }
}

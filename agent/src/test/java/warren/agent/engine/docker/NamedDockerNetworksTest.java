// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.agent.naming.discovery.ShareLabel;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.OverlayNetwork;

final class NamedDockerNetworksTest {
    private static final Definition BACK = new Definition("back", 1, 1, false);

    private final List<String> present = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private int status = 200;

    @Test
    void createsOnlyTheOlderOfTwoNetworksOnASubnet() throws IOException {
        add("newer", true);
        assertEquals(Map.of(), reconcile(BACK, new Definition("newer", 2, 1, false)).problems());
        assertEquals(List.of("DELETE /networks/newer", "POST back"), changes);
    }

    @Test
    void aSubnetIsNotReusedWhileDockerKeepsARemovedNetwork() throws IOException {
        add("old", true);
        status = 403;
        NamedDockerNetworks.Outcome outcome = reconcile(BACK, new Tombstone("old", 2));
        assertEquals(List.of("DELETE /networks/old"), changes);
        assertEquals(Set.of("back", "old"), outcome.problems().keySet());
        assertEquals(Reservation.bit(1), outcome.reserved());
    }

    @Test
    void keepsManualNetworksAndThoseThatTheTableDoesNotMention() throws IOException {
        add("manual", false);
        add("unknown", true);
        assertEquals(Map.of(), reconcile(new Tombstone("manual", 2)).problems());
        assertEquals(List.of(), changes);
    }

    @Test
    void acceptsAnEqualManualNetworkAndReportsASecondNameForItsSubnet() throws IOException {
        add("back", false);
        assertEquals(Map.of(), reconcile(BACK).problems());
        add("manual", false);
        assertTrue(reconcile(BACK).problems().toString().contains("not isolated"));
        assertEquals(List.of(), changes);
    }

    @Test
    void reportsEveryFailedCreation() throws IOException {
        status = 500;
        assertEquals(
                Set.of("back", "front"),
                reconcile(BACK, new Definition("front", 1, 2, false)).problems().keySet());
    }

    private void add(String name, boolean managed) {
        present.add(
"""
{"Id":"%1$s","Name":"%1$s","Driver":"warren","Labels":{"%2$s":"true"},
"IPAM":{"Config":[{"Subnet":"10.100.192.0/24"}]}}"""
                        .formatted(name, managed ? LocalNetwork.LABEL : "other"));
    }

    private NamedDockerNetworks.Outcome reconcile(NetworkEntry... entries) throws IOException {
        return new NamedDockerNetworks(new RecordingDocker(), OverlayNetwork.DEFAULT)
                .reconcile(NetworkTable.EMPTY.merge(List.of(entries)));
    }

    private final class RecordingDocker implements DockerApi {
        @Override
        public Set<String> daemons() {
            return Set.of();
        }

        @Override
        public DescriptionState describe(String id, ShareLabel share) {
            throw new UnsupportedOperationException();
        }

        @Override
        public DockerApi.Events events() {
            throw new UnsupportedOperationException();
        }

        @Override
        public DockerApi.Response request(String method, String path, String body) {
            if (method.equals("GET")) {
                return new DockerApi.Response(200, FakeDocker.read(present.toString()));
            }
            changes.add(method + " " + FakeDocker.read(body).path("Name").stringValue(path));
            return new DockerApi.Response(status, FakeDocker.read("{}"));
        }
    }
}

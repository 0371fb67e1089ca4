// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// [Peer.Summary] has a handwritten `equals`. A component that it missed would never be published.
class PeerSummaryTest {
    @Test
    void everyComponentCounts() throws ReflectiveOperationException {
        Constructor<?> constructor = Peer.Summary.class.getDeclaredConstructors()[0];
        Class<?>[] types = constructor.getParameterTypes();
        Object summary = constructor.newInstance(values(types, 0));
        assertEquals(summary, constructor.newInstance(values(types, 0)));
        for (int i = 0; i < types.length; i++) {
            Object[] changed = values(types, 0);
            changed[i] = values(types, 1)[i];
            assertNotEquals(summary, constructor.newInstance(changed), "component " + i);
        }
    }

    private static Object[] values(Class<?>[] types, int variant) {
        IpAddress address = IpAddress.v4(1 + variant);
        Map<Class<?>, Object> byType =
                Map.ofEntries(
                        Map.entry(boolean.class, variant == 1),
                        Map.entry(int.class, variant),
                        Map.entry(
                                RelayPort.class, variant == 0 ? RelayPort.OPEN : RelayPort.CLOSED),
                        Map.entry(IpAddress.class, address),
                        Map.entry(Endpoint.class, Endpoint.of(address, 1)),
                        Map.entry(NodeId.class, new NodeId(0, variant)),
                        Map.entry(PathKind.class, variant == 0 ? PathKind.NEAR : PathKind.FAR),
                        Map.entry(
                                TunnelHealth.class,
                                variant == 0 ? TunnelHealth.SILENT : TunnelHealth.LOSSY));
        return Arrays.stream(types).map(type -> Objects.requireNonNull(byType.get(type))).toArray();
    }
}

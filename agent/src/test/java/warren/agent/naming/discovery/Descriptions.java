// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import warren.control.text.NameHash;

/// Descriptions for tests.
public final class Descriptions {
    private Descriptions() {}

    /// The container has a health check, and an ID that depends only on `number`.
    public static EncodedDescription of(int number, String name, Map<String, String> labels) {
        return EncodedDescription.of(
                new Description(
                                NameHash.of("" + number, 32),
                                true,
                                name,
                                "shop:1",
                                new ShareLabel("traefik, A"),
                                List.of(new Description.Port(80, "tcp")),
                                new TreeMap<>(labels),
                                List.of("A=1"),
                                0)
                        .encode());
    }
}

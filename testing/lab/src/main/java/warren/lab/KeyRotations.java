// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.control.KeyStatus;

/// Rotates WireGuard keys through the API.
public final class KeyRotations {
    private KeyRotations() {}

    /// Starts a rotation on all nodes, then waits until each device uses its new key.
    ///
    /// @param observer called repeatedly during the wait
    public static void rotate(List<WarrenNode> nodes, Runnable observer) {
        Map<WarrenNode, String> oldKeys = new LinkedHashMap<>();
        nodes.forEach(node -> oldKeys.put(node, node.ask(AgentCalls::key).publicKey()));
        nodes.forEach(node -> node.ask(AgentCalls::rotateKey));
        oldKeys.forEach(
                (node, old) -> {
                    node.await(
                            "its key rotation completes",
                            agent -> {
                                observer.run();
                                KeyStatus key = agent.key();
                                return !key.rotating() && !key.publicKey().equals(old);
                            });
                    // The agent publishes the key before the same pass writes it to the device.
                    node.await(
                            "its device has the new key",
                            agent ->
                                    node.machine()
                                            .sh("wg show wg0 public-key")
                                            .strip()
                                            .equals(agent.key().publicKey()));
                });
    }
}

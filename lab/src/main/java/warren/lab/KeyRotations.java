// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.control.ControlClient;
import warren.control.KeyStatus;

/// Rotates WireGuard keys through the API.
public final class KeyRotations {
    private KeyRotations() {}

    /// Starts a rotation on all nodes, then waits until each device uses its new key.
    ///
    /// @param observer called repeatedly during the wait
    public static void rotate(List<WarrenNode> nodes, Runnable observer) {
        Map<WarrenNode, String> oldKeys = new LinkedHashMap<>();
        nodes.forEach(node -> oldKeys.put(node, node.ask(ControlClient::key).publicKey()));
        nodes.forEach(node -> node.ask(ControlClient::rotateKey));
        oldKeys.forEach(
                (node, old) -> {
                    node.await(
                            "its key rotation completes",
                            agent -> {
                                observer.run();
                                KeyStatus key = agent.key();
                                return !key.rotating() && !key.publicKey().equals(old);
                            });
                    String inUse = node.machine().sh("wg show wg0 public-key").strip();
                    if (!inUse.equals(node.ask(ControlClient::key).publicKey())) {
                        throw new LabException(
                                node.machine().name() + ": the device has the key " + inUse);
                    }
                });
    }
}

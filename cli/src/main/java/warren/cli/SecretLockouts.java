// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.List;
import java.util.stream.Collectors;
import warren.control.LaggingNode;
import warren.control.Routes;

/// Warns about members that miss too many secret rotations to reconnect.
final class SecretLockouts {
    private SecretLockouts() {}

    /// Names the members that the next rotation or eviction locks out.
    static void warnOfNext(Console console) {
        warnOfNext(console.ask(Routes.LAGGING_NODES).orElse(List.of()), console);
    }

    /// Also names those that are locked out. Call it after a rotation or eviction.
    static void warnAfterRotation(Console console) {
        List<LaggingNode> lagging = console.ask(Routes.LAGGING_NODES).orElse(List.of());
        String lockedOut = names(lagging, -1);
        if (!lockedOut.isEmpty()) {
            console.warn(
                    "locked out after missing too many rotations: "
                            + lockedOut
                            + "; a node that does not reconnect must leave and join again");
        }
        warnOfNext(lagging, console);
    }

    private static void warnOfNext(List<LaggingNode> lagging, Console console) {
        String atRisk = names(lagging, 0);
        if (!atRisk.isEmpty()) {
            console.warn(
                    "the next rotation or eviction locks out "
                            + atRisk
                            + "; bring offline nodes back first, or they must leave and join again");
        }
    }

    private static String names(List<LaggingNode> lagging, int rotationsLeft) {
        return lagging.stream()
                .filter(node -> node.rotationsLeft() == rotationsLeft)
                .map(LaggingNode::name)
                .collect(Collectors.joining(", "));
    }
}

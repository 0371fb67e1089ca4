// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// A change inside a container that cuts it off from its network.
public enum LinkFault {
    DELETED("has lost its interface"),
    DOWN("has no working interface"),
    NO_ADDRESS("no longer has that address on its interface"),
    NO_ROUTE("has no route to its network");

    /// Without its options, a container would return to the default network, and without its rule.
    public static final String ATTACH_AGAIN =
            "detach the container and attach it again with the same `--ip` and `--allow`";

    private final String text;

    LinkFault(String text) {
        this.text = text;
    }

    public Diagnosis describe(Container container) {
        Diagnosis problem =
                ProblemCode.CONTAINER_DOWN.of(
                        "container "
                                + container.title()
                                + " ("
                                + container.address()
                                + ") "
                                + text);
        if (this == DOWN) {
            problem = problem.because("the link was set down inside the container");
        }
        if (container.isCni() || container.isUnnamed()) {
            return problem.fix("restart the container");
        }
        return container.isDocker()
                ? problem.fix(
                        "restart the container on its node",
                        "docker restart " + ShellText.quote(container.title()))
                : problem.fix(ATTACH_AGAIN);
    }
}

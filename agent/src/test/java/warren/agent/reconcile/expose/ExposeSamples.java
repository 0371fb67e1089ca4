// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.io.IOException;
import java.util.List;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The problems of exposed machines.
public final class ExposeSamples {
    private ExposeSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                ExposeProblems.notAttached(
                        machine("192.168.1.20"),
                        new IOException("nft failed: No such file or directory")),
                ExposeProblems.notRemoved(new IOException("No space left on device")),
                ExposeProblems.notForwarded(machine("192.168.1.20"), Ports.parse(":22/tcp")),
                ExposeProblems.unanswered(machine("192.168.1.20"), 445, true),
                ExposeProblems.unanswered(machine("192.168.1.20"), 445, false),
                ExposeProblems.unanswered(machine("127.0.0.1"), 445, false),
                ExposeProblems.asSource("nas"));
    }

    private static ExposedMachine machine(String target) {
        return new ExposedMachine(
                "nas",
                IpAddress.parse(target),
                ExposedMachine.parsePorts("445,2049"),
                IpAddress.parse("10.100.0.9"),
                "warren",
                null);
    }
}

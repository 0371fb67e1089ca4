// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.device.Device;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// Explains why a device that was added with `--reach` may not make a connection.
public final class ReachProblems {
    private ReachProblems() {}

    /// @param attachments the device on each of its networks
    public static Diagnosis outOfReach(
            List<Device> attachments, Connection connection, Instant now) {
        Device device = attachments.getFirst();
        Target to = connection.to();
        String port = Connection.portSuffix(connection.ports());
        String reach = Objects.requireNonNull(device.reach()).compactText();
        String destination = to.name() + port;
        Diagnosis problem =
                ProblemCode.ACCESS_DENIED
                        .of(
                                "the device %s may not connect to %s"
                                        .formatted(device.name(), destination))
                        .because("it was added with `--reach %s`".formatted(reach));
        if (to.isNode() || to.isNameless()) {
            return problem.fix(
                    "give the service a name with `warren expose add`, which `--reach` can list");
        }
        // A plain name would apply on all of the device's networks.
        String added =
                Connection.reachEntry(
                        to.name(),
                        attachments.size() == 1 ? null : connection.network(),
                        connection.ports());
        return problem.fix(
                "on its gateway, add the device again with that destination too, and import the new file. Repeat any `--endpoint`, `--no-dns` or `--public-key` that you gave",
                replacement(attachments, reach.equals("none") ? added : reach + "," + added, now));
    }

    /// The commands that give a device other destinations, and keep its networks and its expiry.
    private static String replacement(List<Device> attachments, String reach, Instant now) {
        Device device = attachments.getFirst();
        Instant expires = device.expires();
        return "warren device remove %1$s && warren device add %1$s %2$s --reach %3$s%4$s"
                .formatted(
                        device.name(),
                        Device.networkOptions(attachments.stream().map(Device::network)),
                        ShellText.quote(reach),
                        expires == null
                                ? ""
                                : " --ttl %dm"
                                        .formatted(
                                                Math.max(
                                                        1,
                                                        Duration.between(now, expires)
                                                                .toMinutes())));
    }
}

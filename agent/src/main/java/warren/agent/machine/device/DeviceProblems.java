// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.IpAddress;

/// The texts of problems with this node's devices.
public final class DeviceProblems {
    private DeviceProblems() {}

    static Diagnosis fileDamaged(Path file, IllegalArgumentException damage) {
        return ProblemCode.DEVICES_FAILED
                .of("no device can connect")
                .because(file + " is damaged: " + damage.getMessage())
                .fix("restore the file, and the agent resumes automatically")
                .fix("delete the file, and add the devices again");
    }

    static Diagnosis removalNotSaved(IOException failure) {
        return causedBy(
                "a removed device is disconnected, but would return after a restart", failure);
    }

    public static Diagnosis updateFailed(IOException failure) {
        Diagnosis known = Diagnosis.of(failure);
        return ProblemCode.DEVICES_FAILED.matches(known)
                ? known
                : causedBy("cannot update the devices", failure);
    }

    public static Diagnosis addressConflict(String device, IpAddress address) {
        return ProblemCode.ADDRESS_CONFLICT
                .of("device " + device + " is disconnected")
                .because("its address " + address + " is also used elsewhere")
                .fix(
                        "remove "
                                + device
                                + ", add it again with the same `--network`, and import the new file");
    }

    /// The commands of the cause are shown, but are not offered to programs.
    private static Diagnosis causedBy(String summary, IOException failure) {
        Diagnosis effect =
                ProblemCode.DEVICES_FAILED.of(
                        summary, "correct that error, and the agent retries automatically");
        Diagnosis found = effect.causedBy(failure);
        List<Remedy> manual =
                found.remedies().stream()
                        .map(it -> new Remedy(it.text(), it.command(), false))
                        .toList();
        return found.withRemedies(manual);
    }
}

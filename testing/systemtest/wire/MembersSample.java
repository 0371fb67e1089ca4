// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import warren.agent.machine.host.LinuxHost;

/// Has the agent rewrite a relay's `members` file in the given directory.
final class MembersSample {
    static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Files.write(
                directory.resolve("members"),
                List.of(
                        "B".repeat(42) + "A= 192.0.2.7:4242",
                        "C".repeat(42) + "A= [2001:db8::7]:51820"));
        new RelayRegistrar(new LinuxHost(null), directory, 250).resume();
    }
}

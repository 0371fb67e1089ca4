// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import warren.agent.Agent;
import warren.agent.base.config.AgentConfig;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.tunnel.RelayProcess;
import warren.tunnel.WireguardProcess;
import warren.tunnel.relay.RelayOptions;

/// The `warren` executable of this module's tests: the agent, and the tunnel and relay that it
/// starts, without the command line.
public final class NodeMain {
    private NodeMain() {}

    /// Creates a node on the machine, with this class as its `warren`.
    static WarrenNode on(Machine machine) {
        String launcher = "/run/warren.sh";
        machine.write(
                launcher,
                """
                #!/bin/sh
                export WARREN_LAUNCHER=$0
                exec '%s/bin/java' -XX:+UseSerialGC -XX:-UsePerfData -XX:TieredStopAtLevel=1 -Xmx128m \\
                    --enable-native-access=ALL-UNNAMED -cp '%s' warren.agent.node.NodeMain "$@"
                """
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path")));
        machine.sh("chmod +x " + launcher);
        return new WarrenNode(machine, launcher);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        switch (arguments[0]) {
            case "agent" -> {
                Agent.prepare();
                Agent.run(AgentConfig.load(AgentConfig.FILE), true);
            }
            case "wireguard" ->
                    System.exit(
                            WireguardProcess.run(
                                    Arrays.copyOfRange(arguments, 1, arguments.length),
                                    System.out,
                                    System.err));
            case "relay" -> {
                RelayOptions options = new RelayOptions(RelayOptions.PORT, Path.of(arguments[2]));
                System.exit(RelayProcess.run(options, System.out, System.err));
            }
            default -> throw new IllegalArgumentException(arguments[0]);
        }
    }
}

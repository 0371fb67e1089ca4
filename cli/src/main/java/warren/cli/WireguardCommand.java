// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.List;
import warren.tunnel.WireguardProcess;

/// `warren wireguard IFACE`: only the userspace tunnel. It must behave exactly as `wireguard-go`
/// does, so the tunnel parses its own arguments. No other command loads its classes.
final class WireguardCommand {
    private static final Option FOREGROUND =
            Option.flag("-f", "stay in the foreground (also --foreground)");

    static final Subcommand COMMAND =
            new Subcommand(
                    "wireguard",
                    "run a userspace WireGuard device, as a replacement for wireguard-go",
                    List.of("IFACE"),
                    List.of(FOREGROUND),
                    WireguardCommand::never);

    private WireguardCommand() {}

    static int run(Console console, List<String> arguments) {
        return WireguardProcess.run(arguments.toArray(String[]::new), console.out(), console.err());
    }

    private static int never(Arguments arguments, Console console) {
        throw new IllegalStateException("the tunnel parses its own words");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.io.PrintStream;
import warren.linux.udp.UdpPort;
import warren.tunnel.relay.Relay;
import warren.tunnel.relay.RelayOptions;

/// The [ServiceProcess] behind `warren relay`: runs until its file `members` is removed, or a
/// signal arrives.
public final class RelayProcess {
    private RelayProcess() {}

    /// @return the exit code: 0 done, 1 failed with one line on `err`, or on `out` if it reports
    public static int run(RelayOptions options, PrintStream out, PrintStream err) {
        return ServiceProcess.run(
                ready -> Relay.run(options, ready), () -> isFree(options), out, err);
    }

    private static boolean isFree(RelayOptions options) {
        try (UdpPort _ = UdpPort.open(options.port())) {
            return !Relay.isRunning(options.directory());
        } catch (IOException _) {
            return false;
        }
    }
}

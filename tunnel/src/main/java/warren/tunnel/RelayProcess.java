// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import warren.linux.udp.UdpPort;
import warren.tunnel.relay.Relay;
import warren.tunnel.relay.RelayOptions;

/// The process behind `warren relay`: runs until its file `members` is removed, or a signal
/// arrives. Started as a [DetachedProcess] it leaves the session and reports. `LOG_LEVEL` is as for
/// [WireguardProcess].
public final class RelayProcess {
    private RelayProcess() {}

    /// @return the exit code: 0 done, 1 failed with one line on `err`, or on `out` if it reports
    public static int run(RelayOptions options, PrintStream out, PrintStream err) {
        boolean reporting = System.getenv(DetachedProcess.REPORT_VARIABLE) != null;
        try {
            if (reporting) {
                DetachedProcess.leaveSession();
            }
            TunnelLog.configure(System.getenv("LOG_LEVEL"), err);
            Standby standby = Standby.of(System.getenv());
            if (standby != null) {
                boolean _ = isFree(options); // preloads classes before the handover
                standby.await(() -> isFree(options));
            }
            Relay.run(
                    options,
                    () -> {
                        if (reporting) {
                            out.println(DetachedProcess.READY);
                            out.close();
                        }
                    });
            return WireguardProcess.DONE;
        } catch (AccessDeniedException e) {
            (reporting ? out : err)
                    .println("no permission for " + e.getFile() + "; run it as root");
        } catch (NoSuchFileException e) {
            (reporting ? out : err).println("no such file: " + e.getFile());
        } catch (IOException e) {
            (reporting ? out : err)
                    .println(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
        return WireguardProcess.FAILED;
    }

    private static boolean isFree(RelayOptions options) {
        try (UdpPort _ = UdpPort.open(options.port())) {
            return !Relay.isRunning(options.directory());
        } catch (IOException _) {
            return false;
        }
    }
}

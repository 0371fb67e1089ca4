// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import warren.tunnel.confine.Confinement;

/// The life cycle of a process that the agent starts, and that holds a lock while it runs. Started
/// as a [DetachedProcess] it leaves the session and reports. `LOG_LEVEL` is as for
/// [WireguardProcess].
public final class ServiceProcess {
    /// Runs until it is told to stop.
    public interface Service {
        /// @param ready to be called when its sockets and files are open, and before it reads from
        ///     the network. If the agent started the process, this call gives up root
        void run(Runnable ready) throws IOException;
    }

    private ServiceProcess() {}

    /// @param isFree whether the process that this one replaces has released its ports and lock
    /// @return the exit code: 0 done, 1 failed with one line on `err`, or on `out` if it reports
    public static int run(
            Service service, BooleanSupplier isFree, PrintStream out, PrintStream err) {
        boolean reporting = System.getenv(DetachedProcess.REPORT_VARIABLE) != null;
        try {
            if (reporting) {
                DetachedProcess.leaveSession();
            }
            TunnelLog.configure(System.getenv("LOG_LEVEL"), err);
            Confinement confinement = Confinement.prepare(System.getenv());
            Standby standby = Standby.of(System.getenv());
            if (standby != null) {
                boolean _ = isFree.getAsBoolean(); // preloads classes before the handover
                standby.await(isFree::getAsBoolean);
            }
            service.run(
                    () -> {
                        if (confinement != null) {
                            confinement.enter();
                        }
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
}

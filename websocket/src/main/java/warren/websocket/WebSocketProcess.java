// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import warren.linux.udp.UdpPort;
import warren.net.port.Loopback;
import warren.tunnel.ServiceProcess;
import warren.tunnel.Standby;
import warren.tunnel.files.ServiceFiles;
import warren.tunnel.files.SettingsWatch;

/// The [ServiceProcess] behind `warren websocket`: follows its [ProcessSettings] until they are
/// removed, or a signal arrives.
public final class WebSocketProcess {
    private static final Logger LOG = System.getLogger(WebSocketProcess.class.getName());

    /// The file in its directory that a running process has locked.
    public static final String LOCK = "lock";

    private WebSocketProcess() {}

    /// See [ServiceProcess#run].
    public static int run(Path directory, PrintStream out, PrintStream err) {
        if (System.getenv(Standby.VARIABLE) != null) {
            preloadTls(directory);
        }
        return ServiceProcess.run(
                ready -> serve(directory, ready), () -> isFree(directory), out, err);
    }

    /// Loads an entry point's TLS code while the process that this one replaces still carries the
    /// traffic.
    private static void preloadTls(Path directory) {
        try {
            ProcessSettings.Server server = ProcessSettings.load(directory).server();
            if (server != null) {
                ServerCertificate.parse(server.pem()).socketFactory().createSocket().close();
            }
        } catch (IOException _) {
            // The real start reports the failure.
        }
    }

    private static boolean isFree(Path directory) {
        try (UdpPort _ = UdpPort.openLoopback(Loopback.PORT)) {
            return !ServiceFiles.isLocked(directory.resolve(LOCK));
        } catch (IOException _) {
            return false;
        }
    }

    /// The sockets stay open until the process exits, because its other threads still use them.
    private static void serve(Path directory, Runnable ready) throws IOException {
        SettingsWatch watch = SettingsWatch.open(directory, ProcessSettings.FILE);
        try (FileChannel lock =
                FileChannel.open(
                        directory.resolve(LOCK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new IOException("another process uses " + directory);
            }
            LoopbackPort port = LoopbackPort.open(Loopback.PORT);
            try (DialFailures failures = new DialFailures(directory);
                    Transport transport = Transport.start(settings(watch), port, failures, ready)) {
                Thread.ofPlatform()
                        .name("websocket-settings")
                        .daemon()
                        .start(() -> follow(watch, transport, port));
                port.run();
            }
        }
    }

    private static void follow(SettingsWatch watch, Transport transport, LoopbackPort port) {
        try (watch) {
            while (true) {
                watch.awaitChange();
                if (!transport.apply(settings(watch))) {
                    LOG.log(Level.INFO, "stopping: a port has changed");
                    return;
                }
            }
        } catch (NoSuchFileException _) {
            LOG.log(Level.INFO, "stopping: the settings were removed");
        } catch (IOException | InterruptedException e) {
            LOG.log(Level.ERROR, "stopping: cannot apply the settings", e);
        } finally {
            port.stop();
        }
    }

    private static ProcessSettings settings(SettingsWatch watch) throws IOException {
        return ProcessSettings.parse(watch.text(), watch.file());
    }
}

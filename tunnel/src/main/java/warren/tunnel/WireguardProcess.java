// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.linux.tun.Tun;
import warren.tunnel.cipher.AeadChoice;
import warren.tunnel.cipher.NativeCurves;
import warren.tunnel.confine.Confinement;
import warren.tunnel.files.TimestampFiles;
import warren.tunnel.uapi.UapiClient;
import warren.tunnel.userspace.Offloads;
import warren.tunnel.userspace.Queues;
import warren.tunnel.userspace.Shutdown;
import warren.tunnel.userspace.TunnelOptions;
import warren.tunnel.userspace.UserspaceInterface;

/// The command `warren wireguard`, a drop-in for `wireguard-go`: creates a WireGuard interface and
/// runs it until its socket is removed, its interface is deleted, or a signal arrives.
///
///     warren wireguard [-f | --foreground] IFACE
///     warren wireguard --version
///
/// Without `-f` it starts a background process and returns once the interface is up. Only a
/// tunnel that the agent starts gives up root, because `wg-quick` changes the port and the mark.
///
/// - `LOG_LEVEL`: `verbose` or `debug`, `error`, `silent`; otherwise changes of state are logged.
///   The background process logs only if this is set, like `wireguard-go`.
/// - `WG_PROCESS_FOREGROUND`: `1` is `-f`.
/// - `WARREN_LAUNCHER`: the command that starts the background process, followed by
///   `wireguard -f IFACE`; by default this process's Java command.
/// - `WARREN_AEAD`: developer knob, unstable: `ipsec-mb`, `libcrypto` or `jce`.
/// - `WARREN_AEAD_SKIP`: backends to leave out of the automatic choice; see [TunnelStarter].
/// - `WARREN_OFFLOADS`: developer knob, unstable: `none`, or a list of `tso,uso,gso,gro,coalesce`.
/// - `WARREN_QUEUES`: developer knob, unstable: threads in each direction, 1 to 32, or `shared` for
///   one thread in total.
public final class WireguardProcess {
    static final int DONE = 0;
    static final int FAILED = 1;
    static final int USAGE = 2;

    /// The names that both the kernel and `wg-quick` accept. None allows path traversal.
    private static final Pattern NAME = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9_=+.-]{1,15}");

    /// Even on a busy machine, a start does not take longer.
    private static final Duration START = Duration.ofMinutes(5);

    private final Map<String, String> environment;
    private final PrintStream out;
    private final PrintStream err;

    private WireguardProcess(Map<String, String> environment, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    /// Runs the command.
    ///
    /// @param args the command line after `wireguard`
    /// @return the exit code: 0 done, 1 failed with one line on `err`, 2 usage
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new WireguardProcess(System.getenv(), out, err).run(List.of(args));
    }

    private int run(List<String> args) {
        if (args.equals(List.of("--version"))) {
            out.println("warren wireguard " + version());
            return DONE;
        }
        boolean flag = args.size() == 2 && (args.contains("-f") || args.contains("--foreground"));
        if (args.isEmpty() || args.size() > 2 || (args.size() == 2 && !flag)) {
            return usage();
        }
        String name = args.getFirst().startsWith("-") ? args.getLast() : args.getFirst();
        if (name.startsWith("-")) {
            return usage();
        }
        if (!NAME.matcher(name).matches()) {
            err.println("not an interface name: " + excerpt(name));
            return USAGE;
        }
        boolean foreground = flag || "1".equals(environment.get("WG_PROCESS_FOREGROUND"));
        return foreground ? foreground(name) : detach(name, args.size());
    }

    private static String excerpt(String argument) {
        return argument.replaceFirst("(?s)^(.{64}).+", "$1...").replaceAll("\\p{Cc}", "?");
    }

    private int foreground(String name) {
        boolean reporting = environment.containsKey(DetachedProcess.REPORT_VARIABLE);
        try {
            if (reporting) {
                DetachedProcess.leaveSession();
            }
            TunnelLog.configure(environment.get("LOG_LEVEL"), err);
            if (AeadChoice.allowsLibcrypto(environment.get(AeadChoice.VARIABLE))) {
                NativeCurves.install();
            }
            String queues = environment.get(Queues.VARIABLE);
            int processors = Runtime.getRuntime().availableProcessors();
            var options =
                    new TunnelOptions(
                            name,
                            AeadChoice.choose(environment.get(AeadChoice.VARIABLE)),
                            Offloads.wanted(environment.get(Offloads.VARIABLE)),
                            Queues.wanted(queues, processors),
                            Queues.areShared(queues, processors),
                            UapiClient.SOCKET_DIRECTORY,
                            TimestampFiles.DIRECTORY);
            Confinement confinement = Confinement.prepare(environment);
            standBy(options);
            return serve(options, reporting, confinement == null ? null : confinement::enter);
        } catch (AccessDeniedException e) {
            (reporting ? out : err)
                    .println("no permission for " + e.getFile() + "; run it as root");
            return FAILED;
        } catch (IOException | IllegalArgumentException e) {
            String line = Objects.requireNonNullElse(e.getMessage(), e.toString());
            (reporting ? out : err).println(line);
            return FAILED;
        }
    }

    private void standBy(TunnelOptions options) throws IOException {
        Standby standby = Standby.of(environment);
        if (standby != null) {
            WireguardTraining.warmUp(options);
            try (Rtnetlink rtnetlink = Rtnetlink.open()) {
                Link _ = rtnetlink.link(options.name()); // preloads classes before the handover
                standby.await(() -> rtnetlink.link(options.name()) == null);
            }
        }
    }

    private int serve(TunnelOptions options, boolean reporting, @Nullable Runnable dropRoot)
            throws IOException {
        UserspaceInterface tunnel =
                UserspaceInterface.start(options, () -> open(options), dropRoot);
        Thread onSignal = new Thread(() -> endBySignal(tunnel), "signal");
        Runtime.getRuntime().addShutdownHook(onSignal);
        if (reporting) {
            out.println(DetachedProcess.READY);
            out.close();
        }
        Shutdown.Reason reason = tunnel.await();
        tunnel.close();
        System.getLogger(WireguardProcess.class.getName())
                .log(System.Logger.Level.INFO, "Tunnel stopped: {0}", reason.text);
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException _) { // a signal stopped the tunnel: the hook exits
            return DONE;
        }
        return reason == Shutdown.Reason.FAILED ? FAILED : DONE;
    }

    /// Creates the interface and, if the agent asks for it, marks it at once: the agent must
    /// recognise its interface even if the agent restarts before the tunnel is ready.
    private Tun open(TunnelOptions options) throws IOException {
        Tun tun = Queues.open(options.name(), options.offloads(), options.queues());
        String alias = environment.get(DetachedProcess.ALIAS_VARIABLE);
        if (alias != null) {
            try (Rtnetlink rtnetlink = Rtnetlink.open()) {
                rtnetlink.linkSet(tun.index(), LinkSettings.NONE.withAlias(alias));
            } catch (IOException e) {
                tun.close();
                throw e;
            }
        }
        return tun;
    }

    /// Takes the tunnel down and exits with 0 after a signal, like `wireguard-go`; Java would exit
    /// with the signal's number.
    private static void endBySignal(UserspaceInterface tunnel) {
        tunnel.stop();
        tunnel.awaitClosed();
        Runtime.getRuntime().halt(DONE);
    }

    private int detach(String name, int argumentCount) {
        try {
            List<String> command = DetachedProcess.ownCommand(environment, argumentCount, name);
            var errors =
                    environment.containsKey("LOG_LEVEL")
                            ? ProcessBuilder.Redirect.INHERIT
                            : ProcessBuilder.Redirect.DISCARD;
            var starter =
                    new TunnelStarter(
                            variables -> DetachedProcess.start(command, name, variables, errors),
                            err::println);
            if (starter.start(START)) {
                return DONE;
            }
            starter.cancel();
            err.println(name + " did not start in " + START.toSeconds() + " s");
        } catch (IOException e) {
            err.println(e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            err.println("interrupted while " + name + " was starting");
        }
        return FAILED;
    }

    private int usage() {
        err.println("usage: warren wireguard [-f | --foreground] IFACE");
        return USAGE;
    }

    private static String version() {
        var descriptor = WireguardProcess.class.getModule().getDescriptor();
        return descriptor == null ? "development" : descriptor.rawVersion().orElse("development");
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringReader;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import warren.tunnel.Standby;

/// The main process of one of our systemd units, as if it were a child. The unit reads its
/// environment from `UNIT.env` and writes its standard output to `UNIT.out`.
final class UnitProcess extends Process {
    private static final Logger LOG = System.getLogger(UnitProcess.class.getName());

    private static final Duration POLL = Duration.ofMillis(5);

    /// `CLD_KILLED` and `CLD_DUMPED`, for which the status is a signal number.
    private static final Set<String> SIGNALLED = Set.of("2", "3");

    private final Systemctl systemctl;
    private final String unit;
    private final Optional<ProcessHandle> main;
    private final InputStream output;

    private UnitProcess(Systemctl systemctl, String unit, Path output) throws IOException {
        this.systemctl = systemctl;
        this.unit = unit;
        long pid = Long.parseLong(show().getProperty("MainPID", "0"));
        this.main = pid == 0 ? Optional.empty() : ProcessHandle.of(pid);
        this.output = new Tail(Files.newInputStream(output));
    }

    /// @param unit a template's instance, without `.service`
    static UnitProcess start(
            Systemctl systemctl, Path directory, String unit, Map<String, String> variables)
            throws IOException {
        Files.createDirectories(directory);
        Path environment = directory.resolve(unit + ".env");
        writeEnvironment(environment, variables);
        Path output = directory.resolve(unit + ".out");
        Files.deleteIfExists(output); // an earlier process may still have it open
        Files.createFile(output);
        systemctl.call("restart", unit + ".service");
        // If an administrator restarts the unit, there is no predecessor to wait for.
        Map<String, String> persistent = new TreeMap<>(variables);
        persistent.remove(Standby.VARIABLE);
        writeEnvironment(environment, persistent);
        return new UnitProcess(systemctl, unit + ".service", output);
    }

    private static void writeEnvironment(Path file, Map<String, String> variables)
            throws IOException {
        StringBuilder lines = new StringBuilder();
        variables.forEach(
                (name, value) ->
                        lines.append(
                                name + "=\"" + value.replaceAll("[\"\\\\`$]", "\\\\$0") + "\"\n"));
        Files.writeString(file, lines);
    }

    /// A process that reports a failure exits, so one that has reported and runs is serving.
    static boolean hasReportedAndRuns(Systemctl systemctl, Path directory, String unit)
            throws IOException {
        Path output = directory.resolve(unit + ".out");
        if (!Files.exists(output) || Files.size(output) == 0) {
            return false;
        }
        String pid = systemctl.call("show", "--property=MainPID", unit + ".service");
        return !pid.strip().equals("MainPID=0");
    }

    private Properties show() throws IOException {
        String text =
                systemctl.call("show", "--property=MainPID,ExecMainCode,ExecMainStatus", unit);
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        return properties;
    }

    /// Reads the output file as it grows, until the process has exited.
    private final class Tail extends InputStream {
        private final InputStream file;

        Tail(InputStream file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            while (file.available() == 0 && isAlive()) {
                LockSupport.parkNanos(POLL.toNanos());
            }
            return file.read(buffer, offset, length);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public InputStream getInputStream() {
        return output;
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public boolean isAlive() {
        return main.filter(ProcessHandle::isAlive).isPresent();
    }

    @Override
    public int waitFor() throws InterruptedException {
        while (isAlive()) {
            Thread.sleep(POLL);
        }
        return exitValue();
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException(unit + " is running");
        }
        try {
            Properties exit = show();
            int status = Integer.parseInt(exit.getProperty("ExecMainStatus", "1"));
            return SIGNALLED.contains(exit.getProperty("ExecMainCode", "")) ? 128 + status : status;
        } catch (IOException e) {
            LOG.log(Level.WARNING, "exit status unknown reason={0}", e.getMessage());
            return 1;
        }
    }

    /// With SIGTERM, which does not leave the unit failed.
    @Override
    public void destroy() {
        main.ifPresent(ProcessHandle::destroy);
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.forwarder;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Forwarders;
import warren.agent.machine.firewall.ForwarderRules;
import warren.linux.namespace.NamespaceException;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;

/// Keeps each namespace alive with a sleeping process, because the agent's sandbox cannot create a
/// mount that outlives the agent.
///
/// @param directory has a file for each machine, with the ID of its process and the inode of its
///     namespace. It must be emptied by a reboot
public record ForwarderProcesses(Path directory) implements Forwarders {
    /// Reports that it is in the namespace, and then exits unless the agent confirms that it has
    /// recorded the process.
    private static final String HOLDER = "echo && read -r _ && exec sleep infinity";

    @Override
    public Path start(ExposedMachine machine) throws IOException {
        Path record = Files.createDirectories(directory).resolve(machine.name());
        stop(record);
        try (NetworkNamespace namespace = NetworkNamespace.create()) {
            boolean _ = namespace.run(ForwarderProcesses::enableForwarding);
            ForwarderRules.install(machine, namespace);
            Process holder = launch(namespace);
            try (OutputStream confirmation = holder.getOutputStream();
                    BufferedReader output = holder.inputReader(StandardCharsets.UTF_8)) {
                String error = output.readLine();
                if (error == null || !error.isEmpty()) {
                    throw new IOException("cannot start a process in the namespace: " + error);
                }
                Files.writeString(record, holder.pid() + " " + namespace.id().inode());
                confirmation.write('\n');
            }
            return namespaceOf(holder.pid());
        }
    }

    /// In a session of its own, so that Ctrl-C ends only an agent that runs in a terminal.
    private static Process launch(NetworkNamespace namespace) throws IOException {
        var builder =
                new ProcessBuilder(
                        "setsid", "nsenter", "--net=" + namespace.path(), "sh", "-c", HOLDER);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        return builder.directory(new File("/")).redirectErrorStream(true).start();
    }

    /// Packets leave by the link on which they arrive, which would cause ICMP redirects.
    private static boolean enableForwarding() throws IOException {
        Sysctl.of(LinkSetting.IPV4_SEND_REDIRECTS, Sysctl.ALL).write(0);
        Sysctl.of(LinkSetting.IPV4_SEND_REDIRECTS, "default").write(0);
        Sysctl.of(LinkSetting.IPV4_FORWARDING, "default").write(1);
        return Sysctl.of(LinkSetting.IPV4_FORWARDING, Sysctl.ALL).write(1);
    }

    private static Path namespaceOf(long pid) {
        return Path.of("/proc/" + pid + "/ns/net");
    }

    @Override
    public void retain(Set<String> names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> records = Files.newDirectoryStream(directory)) {
            for (Path record : records) {
                if (!names.contains(String.valueOf(record.getFileName()))) {
                    stop(record);
                }
            }
        }
        if (names.isEmpty()) {
            Files.delete(directory);
        }
    }

    @Override
    public boolean isRunning(String name) throws IOException {
        return holder(directory.resolve(name)).isPresent();
    }

    private static void stop(Path record) throws IOException {
        holder(record).ifPresent(ProcessHandle::destroyForcibly);
        Files.deleteIfExists(record);
    }

    private static Optional<ProcessHandle> holder(Path record) throws IOException {
        String[] numbers = (Files.exists(record) ? Files.readString(record) : "").split(" ", -1);
        return numbers.length == 2 && numbers[0].matches("[0-9]{1,9}")
                ? ProcessHandle.of(Long.parseLong(numbers[0]))
                        .filter(it -> numbers[1].equals(inodeOf(it.pid())))
                : Optional.empty();
    }

    /// Null if the process is gone.
    private static @Nullable String inodeOf(long pid) {
        try (NetworkNamespace namespace = NetworkNamespace.open(namespaceOf(pid))) {
            return String.valueOf(namespace.id().inode());
        } catch (NamespaceException _) {
            return null;
        }
    }
}

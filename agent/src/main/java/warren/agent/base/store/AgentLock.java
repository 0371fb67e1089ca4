// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Ensures that only one agent runs on a node. The kernel releases the lock when the process exits,
/// even after a crash.
public final class AgentLock implements AutoCloseable {
    private final Path file;
    private FileChannel channel; // guarded by this

    private AgentLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /// Takes the lock for this process.
    ///
    /// @throws IOException naming the process that holds it
    public static AgentLock take(Path file) throws IOException {
        return take(file, "another agent runs on this node");
    }

    /// @param refusal how the error message begins if the lock is held
    public static AgentLock take(Path file, String refusal) throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock == null) {
                throw new IOException(refusal + ", as process " + holder(file));
            }
            channel.truncate(0);
            String pid = Long.toString(ProcessHandle.current().pid());
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)));
            return new AgentLock(file, channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /// Takes the lock again if its file was deleted, since other processes would find it free.
    public synchronized void restore() throws IOException {
        if (Files.notExists(file)) {
            FileChannel deleted = channel;
            channel = take(file).channel;
            deleted.close();
        }
    }

    private static String holder(Path file) {
        try {
            String pid = Files.readString(file).strip();
            return pid.isEmpty() ? "(unknown)" : pid;
        } catch (IOException _) {
            // Only the lock counts; the process id just helps the reader of the message.
            return "(unknown)";
        }
    }

    @Override
    public synchronized void close() throws IOException {
        channel.close();
    }
}

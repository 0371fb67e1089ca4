// SPDX-License-Identifier: Apache-2.0
package warren.linux.namespace;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import warren.linux.errno.Errno;
import warren.linux.libc.FileCalls;
import warren.linux.libc.Outcome;
import warren.linux.libc.ProcessCalls;
import warren.linux.libc.SocketCalls;

/// An open network namespace. It exists at least until it is closed here, even if its last process
/// and its path are gone. Thread-safe: immutable except for `close`, which the owner calls last.
public final class NetworkNamespace implements AutoCloseable {
    /// `_IO(NSIO, 0x3)`, NSIO 0xb7, of `include/uapi/linux/nsfs.h`.
    private static final long NS_GET_NSTYPE = 0xb703;

    private static final Path OWN = Path.of("/proc/thread-self/ns/net");

    private static final AtomicInteger THREADS = new AtomicInteger();

    private final int fd;
    private final String name;
    private final NamespaceId id;

    private NetworkNamespace(int fd, String name, NamespaceId id) {
        this.fd = fd;
        this.name = name;
        this.id = id;
    }

    @FunctionalInterface
    public interface Work<T, X extends Exception> {
        T run() throws X;
    }

    /// Opens the namespace at a path such as `/run/netns/blue` or `/proc/1234/ns/net`.
    ///
    /// @throws NamespaceException if it is gone, is something else, or we may not open it
    public static NetworkNamespace open(Path path) throws NamespaceException {
        // O_NONBLOCK, because the path is supplied externally and might be a FIFO.
        int flags = FileCalls.O_RDONLY | FileCalls.O_CLOEXEC | FileCalls.O_NONBLOCK;
        int fd = FileCalls.open(path.toString(), flags, 0);
        if (fd < 0) {
            throw refused("network namespace " + path, -fd);
        }
        try {
            // ENOTTY or another error: the file is not a namespace.
            if (FileCalls.ioctl(fd, NS_GET_NSTYPE, MemorySegment.NULL)
                    != ProcessCalls.CLONE_NEWNET) {
                throw new NamespaceException(
                        NamespaceException.Reason.NOT_A_NAMESPACE,
                        path + " is not a network namespace");
            }
            return new NetworkNamespace(fd, path.toString(), identify(fd));
        } catch (NamespaceException e) {
            FileCalls.close(fd);
            throw e;
        }
    }

    /// Opens the namespace of the calling thread.
    public static NetworkNamespace current() throws NamespaceException {
        return open(OWN);
    }

    /// Creates a namespace, which has only a loopback interface.
    public static NetworkNamespace create() throws NamespaceException {
        try (NetworkNamespace own = current()) {
            return own.run(
                    () -> {
                        int result = ProcessCalls.unshare(ProcessCalls.CLONE_NEWNET);
                        if (result < 0) {
                            throw refused("create a network namespace", -result);
                        }
                        return current();
                    });
        }
    }

    public NamespaceId id() {
        return id;
    }

    /// A number that no other namespace gets until the next boot; 0 before Linux 5.14.
    public long cookie() throws IOException {
        return run(
                () -> {
                    int socket =
                            Outcome.check(
                                    SocketCalls.socket(
                                            SocketCalls.AF_INET,
                                            SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC,
                                            0),
                                    "socket");
                    try {
                        return Math.max(
                                0,
                                SocketCalls.getsockoptLong(
                                        socket,
                                        SocketCalls.SOL_SOCKET,
                                        SocketCalls.SO_NETNS_COOKIE));
                    } finally {
                        FileCalls.close(socket);
                    }
                });
    }

    /// The open descriptor, for `IFLA_NET_NS_FD`. This object still owns it.
    public int fd() {
        return fd;
    }

    /// A path by which other processes, such as our children, reach the namespace as long as it is
    /// open here.
    public Path path() {
        return Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/" + fd);
    }

    /// Runs `work` on a new platform thread inside the namespace, waits for it, and returns or
    /// throws its result. Sockets opened in it stay in the namespace. The work must not start
    /// threads, not even virtual ones: a new thread inherits the namespace, and a virtual one can
    /// make the JDK add a carrier thread that stays in it permanently.
    ///
    /// @throws NamespaceException if it cannot be entered
    /// @throws X what `work` threw
    public <T, X extends Exception> T run(Work<T, X> work) throws NamespaceException, X {
        var task = new FutureTask<T>(() -> enterAndRun(work));
        // The thread is never reused, because it remains in the namespace. It has exited when this
        // method returns, so it does not keep the namespace alive either.
        String threadName = "netns-" + id.inode() + "-" + THREADS.incrementAndGet();
        joinUninterruptibly(Thread.ofPlatform().name(threadName).daemon(true).start(task));
        if (task.state() == Future.State.SUCCESS) {
            return task.resultNow();
        }
        throw NetworkNamespace.<X>rethrown(task.exceptionNow());
    }

    private <T, X extends Exception> T enterAndRun(Work<T, X> work) throws NamespaceException, X {
        int result = ProcessCalls.setns(fd, ProcessCalls.CLONE_NEWNET);
        if (result < 0) {
            throw refused("enter network namespace " + name, -result);
        }
        return work.run();
    }

    /// Closes the descriptor. Do not call it while another thread uses this object.
    @Override
    public void close() {
        FileCalls.close(fd);
    }

    @Override
    public String toString() {
        return name + " " + id;
    }

    private static NamespaceId identify(int fd) throws NamespaceException {
        var path = Path.of("/proc/self/fd/" + fd);
        try {
            Map<String, Object> file = Files.readAttributes(path, "unix:dev,ino");
            return new NamespaceId(number(file, "dev"), number(file, "ino"));
        } catch (IOException e) {
            throw new NamespaceException(
                    NamespaceException.Reason.FAILED, "stat " + path + ": " + e.getMessage());
        }
    }

    private static long number(Map<String, Object> file, String attribute) throws IOException {
        if (file.get(attribute) instanceof Long number) {
            return number;
        }
        throw new IOException("no " + attribute);
    }

    private static NamespaceException refused(String operation, int errno) {
        var reason =
                switch (errno) {
                    case Errno.ENOENT, Errno.ESRCH, Errno.ENOTDIR -> NamespaceException.Reason.GONE;
                    case Errno.EPERM, Errno.EACCES -> NamespaceException.Reason.PERMISSION;
                    default -> NamespaceException.Reason.FAILED;
                };
        var need = reason == NamespaceException.Reason.PERMISSION ? "; needs CAP_SYS_ADMIN" : "";
        return new NamespaceException(reason, operation + ": " + Errno.describe(errno) + need);
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (true) {
            try {
                thread.join();
                break;
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    // The work throws X, and the code around it NamespaceException. Neither throws another checked
    // exception, so the cast and the type parameter are safe.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <X extends Exception> X rethrown(Throwable thrown) throws NamespaceException {
        switch (thrown) {
            case NamespaceException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            default -> {
                return (X) thrown;
            }
        }
    }
}

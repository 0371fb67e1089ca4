// SPDX-License-Identifier: Apache-2.0
package warren.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;
import warren.linux.libc.Structs;

/// Waits for several descriptors at once (`poll(2)`). Confined to one loop on a platform thread,
/// because the wait would block a virtual thread's carrier.
public final class Poll {
    /// Readable, or there is an error to read.
    public static final int READ = SocketCalls.POLLIN;

    public static final int WRITE = SocketCalls.POLLOUT;

    private static final long SIZE = Structs.pollfd.byteSize();
    private static final long FD = Structs.offset(Structs.pollfd, "fd");
    private static final long EVENTS = Structs.offset(Structs.pollfd, "events");
    private static final long REVENTS = Structs.offset(Structs.pollfd, "revents");
    private static final int BROKEN =
            SocketCalls.POLLERR | SocketCalls.POLLHUP | SocketCalls.POLLNVAL;

    private final MemorySegment entries;
    private final int capacity;
    private int size;

    /// @param arena owned by the loop; must outlive this object
    /// @param capacity the maximum number of descriptors
    public Poll(Arena arena, int capacity) {
        this.entries = arena.allocate(Structs.pollfd, capacity);
        this.capacity = capacity;
    }

    /// Adds `fd` and returns its slot.
    ///
    /// @param events [#READ], [#WRITE], both, or 0 for errors only
    public int add(Fd fd, int events) {
        if (size == capacity) {
            throw new IllegalStateException("all " + capacity + " slots are taken");
        }
        int slot = size++;
        entries.set(JAVA_INT, slot * SIZE + FD, fd.number());
        events(slot, events);
        return slot;
    }

    /// Changes the events for which a slot waits.
    public void events(int slot, int events) {
        entries.set(JAVA_SHORT, slot * SIZE + EVENTS, (short) events);
        entries.set(JAVA_SHORT, slot * SIZE + REVENTS, (short) 0);
    }

    /// Waits until a slot is ready, the timeout expires, or a signal interrupts. Returns the number
    /// of ready slots, which may be 0.
    ///
    /// @param timeoutMillis 0 returns at once, a negative number waits indefinitely
    public int await(int timeoutMillis) throws ErrnoException {
        return Outcome.check(SocketCalls.poll(entries, size, timeoutMillis), "poll");
    }

    /// Whether reading will not block: there are data or an error.
    public boolean readable(int slot) {
        return (revents(slot) & (SocketCalls.POLLIN | BROKEN)) != 0;
    }

    /// Whether writing will not block: there is room or an error.
    public boolean writable(int slot) {
        return (revents(slot) & (SocketCalls.POLLOUT | BROKEN)) != 0;
    }

    private int revents(int slot) {
        return entries.get(JAVA_SHORT, slot * SIZE + REVENTS);
    }
}

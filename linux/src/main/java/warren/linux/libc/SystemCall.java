// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import warren.linux.errno.Errno;

/// A function of the C library that reports errors through `errno`: returns the result or `-errno`.
/// See [CFunction] for the calling convention. Allocates nothing once compiled. Immutable; a record
/// because the JVM treats the fields of constant records as constants.
record SystemCall(MemorySegment address) {
    private static final MethodHandle HANDLE =
            Native.link(CFunction.SHAPE, Linker.Option.captureCallState("errno"));
    private static final StructLayout LAYOUT = Linker.Option.captureStateLayout();
    private static final long ERRNO = LAYOUT.byteOffset(PathElement.groupElement("errno"));

    /// The memory in which the linker saves `errno` after a call. Two threads that shared a segment
    /// would read each other's errors. Nothing runs when a thread ends, so the garbage collector
    /// frees the segment.
    ///
    /// The linker slices the segment in every call: 40 bytes of garbage, which C2 eliminates and C1
    /// does not. A process with a packet loop therefore needs C2.
    private static final ThreadLocal<MemorySegment> CALL_STATE =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(LAYOUT));

    static SystemCall of(String name) {
        return new SystemCall(Native.libc(name));
    }

    /// Calls the function, and retries if a signal interrupts it.

    int repeat(long a, long b, long c) {
        return repeat(a, b, c, 0);
    }

    int repeat(long a, long b, long c, long d) {
        return repeat(a, b, c, d, 0, 0);
    }

    int repeat(long a, long b, long c, long d, long e, long f) {
        int result;
        do {
            result = once(a, b, c, d, e, f);
        } while (result == -Errno.EINTR);
        return result;
    }

    /// Calls the function once, even if a signal interrupts it.
    int once() {
        return once(0);
    }

    int once(long a) {
        return once(a, 0);
    }

    int once(long a, long b) {
        return once(a, b, 0);
    }

    int once(long a, long b, long c) {
        return once(a, b, c, 0, 0, 0);
    }

    int once(long a, long b, long c, long d, long e, long f) {
        MemorySegment state = CALL_STATE.get();
        try {
            int result = (int) (long) HANDLE.invokeExact(address, state, a, b, c, d, e, f);
            return result < 0 ? -state.get(JAVA_INT, ERRNO) : result;
        } catch (Throwable t) {
            throw Native.broken(t);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// A C function that takes up to six integers or pointers and returns one, or nothing.
///
/// Whatever its prototype is, it is called with six `long`s. On 64-bit Linux these are each passed
/// in a register. A function reads only the registers of its own parameters, and only the low half
/// for an `int`, which is sign-extended as some functions demand. Variadic functions are no
/// exception. If an `int` function returns, the high half of the `long` is undefined: cast it.
/// Individual prototypes would cost a class generated at run time and a dozen method handles for
/// each function: half a second in total at startup.
///
/// Immutable; a record because the JVM treats the fields of constant records as constants.
public record CFunction(MemorySegment address) {
    static final FunctionDescriptor SHAPE =
            FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    private static final MethodHandle HANDLE = Native.link(SHAPE);

    static CFunction of(String name) {
        return new CFunction(Native.libc(name));
    }

    public long call() {
        return call(0);
    }

    public long call(long a) {
        return call(a, 0);
    }

    public long call(long a, long b) {
        return call(a, b, 0);
    }

    public long call(long a, long b, long c) {
        return call(a, b, c, 0);
    }

    public long call(long a, long b, long c, long d) {
        return call(a, b, c, d, 0);
    }

    public long call(long a, long b, long c, long d, long e) {
        return call(a, b, c, d, e, 0);
    }

    public long call(long a, long b, long c, long d, long e, long f) {
        try {
            return (long) HANDLE.invokeExact(address, a, b, c, d, e, f);
        } catch (Throwable t) {
            throw Native.broken(t);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;

/// Finds C functions and creates method handles for them. No other class does.
///
/// Libraries other than libc are opened with `dlopen(3)`, so that the linker is the only restricted
/// API in the whole project. They stay loaded for the life of the process. Thread-safe: no state.
public final class Native {
    /// `RTLD_NOW | RTLD_LOCAL` of `<dlfcn.h>`.
    private static final int RTLD_NOW = 2;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final SymbolLookup LIBC = LINKER.defaultLookup();

    private Native() {}

    /// Loads the first library in `names` that the dynamic linker finds.
    public static Optional<Library> load(List<String> names) {
        CFunction dlopen = CFunction.of("dlopen");
        try (Arena arena = Arena.ofConfined()) {
            for (String name : names) {
                long handle = dlopen.call(arena.allocateFrom(name).address(), RTLD_NOW);
                if (handle != 0) {
                    return Optional.of(new Library(name, handle));
                }
            }
            return Optional.empty();
        }
    }

    /// A call fails only if the handle's types do not match, which is a bug.
    static LinkageError broken(Throwable cause) {
        return new LinkageError("a native call does not fit its handle", cause);
    }

    static MemorySegment libc(String name) {
        return LIBC.find(name)
                .orElseThrow(() -> new NoSuchElementException("the C library has no " + name));
    }

    /// A handle whose first argument is the function's address. Restricted, because a call with
    /// wrong arguments corrupts memory. All such calls are in this package and in
    /// warren.linux.crypto, and a test exercises each.
    @SuppressWarnings("restricted")
    static MethodHandle link(FunctionDescriptor shape, Linker.Option... options) {
        return LINKER.downcallHandle(shape, options);
    }

    /// The address of live native memory. The caller keeps the segment reachable until the call is
    /// over.
    static long address(MemorySegment memory) {
        return address(memory, 0, memory.byteSize());
    }

    /// The address of a checked range.
    static long address(MemorySegment memory, long offset, long length) {
        Objects.checkFromIndexSize(offset, length, memory.byteSize());
        if (!memory.isNative() || !memory.scope().isAlive()) {
            throw new IllegalArgumentException("not live native memory: " + memory);
        }
        return memory.address() + offset;
    }

    public static final class Library {
        private final String name;
        private final long handle;

        private Library(String name, long handle) {
            this.name = name;
            this.handle = handle;
        }

        public String name() {
            return name;
        }

        /// The function `symbol`, or empty if this version of the library lacks it.
        public Optional<CFunction> function(String symbol) {
            CFunction dlsym = CFunction.of("dlsym");
            try (Arena arena = Arena.ofConfined()) {
                long address = dlsym.call(handle, arena.allocateFrom(symbol).address());
                return address == 0
                        ? Optional.empty()
                        : Optional.of(new CFunction(MemorySegment.ofAddress(address)));
            }
        }

        /// @throws NoSuchElementException if the library lacks the function
        public CFunction require(String symbol) {
            return function(symbol)
                    .orElseThrow(() -> new NoSuchElementException(name + " has no " + symbol));
        }
    }
}

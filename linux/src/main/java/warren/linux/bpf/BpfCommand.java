// SPDX-License-Identifier: Apache-2.0
package warren.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import warren.linux.libc.ProcessCalls;

/// One call of `bpf(2)`: a `union bpf_attr` and the memory that it points to. Callers name the
/// fields by their offset. Confined to one thread.
final class BpfCommand implements AutoCloseable {
    static final int BPF_MAP_CREATE = 0;
    static final int BPF_MAP_LOOKUP_ELEM = 1;
    static final int BPF_MAP_UPDATE_ELEM = 2;
    static final int BPF_MAP_DELETE_ELEM = 3;
    static final int BPF_PROG_LOAD = 5;
    static final int BPF_PROG_TEST_RUN = 10;
    static final int BPF_OBJ_GET_INFO_BY_FD = 15;
    private static final int BPF_OBJ_NAME_LEN = 16;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment attributes = arena.allocate(64, Long.BYTES);

    @CanIgnoreReturnValue
    BpfCommand u32(int offset, int value) {
        attributes.set(JAVA_INT, offset, value);
        return this;
    }

    int u32(int offset) {
        return attributes.get(JAVA_INT, offset);
    }

    /// Sets the name that `bpftool` shows.
    void name(int offset, String name) {
        attributes.setString(
                offset, name.substring(0, Math.min(name.length(), BPF_OBJ_NAME_LEN - 1)));
    }

    /// Points a field to a copy of the bytes, and returns that copy.
    @CanIgnoreReturnValue
    MemorySegment pointer(int offset, byte[] bytes) {
        MemorySegment copy = arena.allocate(bytes.length, Long.BYTES);
        MemorySegment.copy(bytes, 0, copy, JAVA_BYTE, 0, bytes.length);
        attributes.set(JAVA_LONG, offset, copy.address());
        return copy;
    }

    /// Returns the result or `-errno`.
    int run(int command) {
        return ProcessCalls.bpf(command, attributes);
    }

    @Override
    public void close() {
        arena.close();
    }
}

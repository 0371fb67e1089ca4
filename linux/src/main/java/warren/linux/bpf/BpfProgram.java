// SPDX-License-Identifier: Apache-2.0
package warren.linux.bpf;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;

/// A loaded tc program. It lasts while this object is open or a filter uses it.
///
/// @param id the number by which the kernel lists it
public record BpfProgram(String name, Fd fd, int id) {
    private static final int BPF_PROG_TYPE_SCHED_CLS = 3;
    private static final int BPF_PSEUDO_MAP_FD = 1;

    static BpfProgram load(BpfObject.Program program, Map<String, BpfMap> maps)
            throws ErrnoException {
        ByteBuffer code =
                ByteBuffer.allocate(program.instructions().remaining())
                        .order(ByteOrder.LITTLE_ENDIAN);
        code.put(program.instructions().duplicate());
        program.references()
                .forEach(
                        (at, map) -> {
                            code.put(
                                    at + 1,
                                    (byte)
                                            (code.get(at + 1)
                                                    | BPF_PSEUDO_MAP_FD
                                                            << 4)); // the source register
                            code.putInt(
                                    at + 4, Objects.requireNonNull(maps.get(map)).fd().number());
                        });
        Fd fd = new Fd(verify(program.name(), code.array()));
        try (BpfCommand command = new BpfCommand()) {
            // struct bpf_prog_info starts with the type and the ID.
            MemorySegment info = command.u32(0, fd.number()).u32(4, 8).pointer(8, new byte[8]);
            Outcome.check(
                    command.run(BpfCommand.BPF_OBJ_GET_INFO_BY_FD),
                    "describe eBPF program",
                    program.name());
            return new BpfProgram(program.name(), fd, info.get(ValueLayout.JAVA_INT, 4));
        } catch (ErrnoException e) {
            fd.close();
            throw e;
        }
    }

    /// Returns the descriptor. A refused program is verified again with a log, whose last lines
    /// give the reason.
    private static int verify(String name, byte[] code) throws ErrnoException {
        try (BpfCommand command = new BpfCommand()) {
            command.u32(0, BPF_PROG_TYPE_SCHED_CLS).u32(4, code.length / 8).name(48, name);
            command.pointer(8, code);
            command.pointer(16, "Apache-2.0\0".getBytes(StandardCharsets.US_ASCII));
            int first = command.run(BpfCommand.BPF_PROG_LOAD);
            if (first >= 0) {
                return first;
            }
            int size = 1 << 20;
            MemorySegment log = command.u32(24, 1).u32(28, size).pointer(32, new byte[size]);
            int second = command.run(BpfCommand.BPF_PROG_LOAD);
            if (second >= 0) { // a signal had interrupted the verifier
                return second;
            }
            String reason =
                    log.getString(0)
                            .lines()
                            .filter(line -> !line.startsWith("processed "))
                            .reduce("", (_, line) -> " (" + line + ")");
            throw new ErrnoException("load eBPF program " + name + reason, -first);
        }
    }

    /// Runs the program once on an Ethernet frame that is not sent, and returns its result.
    public int test(byte[] frame) throws ErrnoException {
        try (BpfCommand command = new BpfCommand()) {
            command.u32(0, fd.number()).u32(8, frame.length).pointer(16, frame);
            Outcome.check(command.run(BpfCommand.BPF_PROG_TEST_RUN), "test eBPF program", name);
            return command.u32(4);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.linux.bpf;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.linux.Fd;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;

/// An eBPF map. It lasts while this object is open or a program uses it. Keys and values are in the
/// host's byte order. Thread-safe until it is closed.
public final class BpfMap {
    private static final Path POSSIBLE_CPUS = Path.of("/sys/devices/system/cpu/possible");

    private final BpfObject.MapDefinition definition;
    private final Fd fd;

    private BpfMap(BpfObject.MapDefinition definition, Fd fd) {
        this.definition = definition;
        this.fd = fd;
    }

    static BpfMap create(BpfObject.MapDefinition map) throws ErrnoException {
        try (BpfCommand command = new BpfCommand()) {
            command.u32(0, map.type()).u32(4, map.keySize()).u32(8, map.valueSize());
            command.u32(12, map.maxEntries()).u32(16, map.flags()).name(28, map.name());
            int fd = command.run(BpfCommand.BPF_MAP_CREATE);
            return new BpfMap(map, new Fd(Outcome.check(fd, "create eBPF map", map.name())));
        }
    }

    Fd fd() {
        return fd;
    }

    /// How many entries the map can hold.
    public int capacity() {
        return definition.maxEntries();
    }

    /// Adds or replaces an entry. Not for per-CPU maps.
    public void put(byte[] key, byte[] value) throws ErrnoException {
        try (BpfCommand command = about(key)) {
            command.pointer(16, sized(value, definition.valueSize()));
            Outcome.check(
                    command.run(BpfCommand.BPF_MAP_UPDATE_ELEM),
                    "update eBPF map",
                    definition.name());
        }
    }

    public void delete(byte[] key) throws ErrnoException {
        try (BpfCommand command = about(key)) {
            Outcome.check(
                    command.run(BpfCommand.BPF_MAP_DELETE_ELEM),
                    "delete from eBPF map",
                    definition.name());
        }
    }

    /// Adds up the copies of a per-CPU value that consists of 64-bit counters.
    public long[] sum(byte[] key) throws IOException {
        long[] sums = new long[Math.ceilDiv(definition.valueSize(), Long.BYTES)];
        int highestCpu =
                Integer.parseInt(Files.readString(POSSIBLE_CPUS).strip().replaceAll(".*[-,]", ""));
        try (BpfCommand command = about(key)) {
            MemorySegment values =
                    command.pointer(16, new byte[(highestCpu + 1) * sums.length * Long.BYTES]);
            Outcome.check(
                    command.run(BpfCommand.BPF_MAP_LOOKUP_ELEM),
                    "read eBPF map",
                    definition.name());
            long[] all = values.toArray(ValueLayout.JAVA_LONG);
            for (int i = 0; i < all.length; i++) {
                sums[i % sums.length] += all[i];
            }
        }
        return sums;
    }

    private BpfCommand about(byte[] key) {
        byte[] checked = sized(key, definition.keySize());
        int number = fd.number();
        BpfCommand command = new BpfCommand().u32(0, number);
        command.pointer(8, checked);
        return command;
    }

    private byte[] sized(byte[] bytes, int size) {
        if (bytes.length != size) {
            throw new IllegalArgumentException(
                    definition.name() + " takes " + size + " bytes, not " + bytes.length);
        }
        return bytes;
    }
}

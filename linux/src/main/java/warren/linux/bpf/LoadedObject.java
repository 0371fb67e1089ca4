// SPDX-License-Identifier: Apache-2.0
package warren.linux.bpf;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.ProcessCalls;

/// The maps and programs of a [BpfObject] in the kernel.
public final class LoadedObject implements AutoCloseable {
    private final Map<String, BpfMap> maps = new HashMap<>();
    private final Map<String, BpfProgram> programs = new HashMap<>();

    private LoadedObject() {}

    public static LoadedObject load(BpfObject object) throws ErrnoException {
        try {
            return loadOnce(object);
        } catch (ErrnoException e) {
            // Before Linux 5.11, the maps and programs of all of a user's processes count as locked
            // memory. A device map that exceeds the limit fails with EINVAL.
            boolean overLimit = e.errno() == Errno.EPERM || e.errno() == Errno.EINVAL;
            if (!overLimit || ProcessCalls.unlimitLockedMemory() < 0) {
                throw e;
            }
            return loadOnce(object);
        }
    }

    private static LoadedObject loadOnce(BpfObject object) throws ErrnoException {
        LoadedObject loaded = new LoadedObject();
        try {
            for (BpfObject.MapDefinition map : object.maps()) {
                loaded.maps.put(map.name(), BpfMap.create(map));
            }
            for (BpfObject.Program program : object.programs()) {
                loaded.programs.put(program.name(), BpfProgram.load(program, loaded.maps));
            }
            return loaded;
        } catch (ErrnoException e) {
            loaded.close();
            throw e;
        }
    }

    public BpfMap map(String name) {
        return Objects.requireNonNull(maps.get(name), name);
    }

    public BpfProgram program(String name) {
        return Objects.requireNonNull(programs.get(name), name);
    }

    /// Attached programs keep running, with their maps.
    @Override
    public void close() {
        programs.values().forEach(program -> program.fd().close());
        maps.values().forEach(map -> map.fd().close());
    }
}

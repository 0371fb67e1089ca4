// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import warren.linux.bpf.BpfObject;
import warren.linux.bpf.LoadedObject;
import warren.linux.route.Rtnetlink;
import warren.linux.tc.TrafficControl;

/// The loaded programs of one C file, and the sockets that attach them.
record Programs(LoadedObject object, Rtnetlink links, TrafficControl tc) implements AutoCloseable {
    /// @param name such as `fast_path`
    /// @throws IOException if the kernel lacks a feature, or this process a privilege
    static Programs load(String name) throws IOException {
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            LoadedObject object = LoadedObject.load(BpfObject.parse(objectFile(name)));
            undo.push(object::close);
            Rtnetlink links = Rtnetlink.open();
            undo.push(links::close);
            return new Programs(object, links, TrafficControl.open());
        } catch (IOException e) {
            undo.forEach(Runnable::run);
            throw e;
        }
    }

    static byte[] objectFile(String name) throws IOException {
        try (InputStream file = Programs.class.getResourceAsStream(name + ".o")) {
            return Objects.requireNonNull(file, "the build compiles " + name + ".c").readAllBytes();
        }
    }

    /// Attached programs keep running.
    @Override
    public void close() {
        tc.close();
        links.close();
        object.close();
    }
}

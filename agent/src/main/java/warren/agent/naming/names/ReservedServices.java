// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Set;
import java.util.TreeSet;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.EngineContents;
import warren.cluster.node.NamedAddress;

/// `compose-services`: the names by which this node says which Compose services it has containers
/// of. They are stored because Docker may start long after the agent. Not thread-safe.
final class ReservedServices {
    private final StateFile<Set<String>> file;
    private Set<String> markers;

    ReservedServices(StateDirectory directory) {
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.COMPOSE_SERVICES,
                        Set.of(),
                        ReservedServices::parse,
                        it -> String.join("\n", it).getBytes(US_ASCII));
        this.markers = file.loadOrEmpty(); // Docker tells them again
    }

    private static Set<String> parse(byte[] file) {
        Set<String> lines = new TreeSet<>(new String(file, US_ASCII).lines().toList());
        if (!lines.stream()
                .allMatch(it -> NamedAddress.isName(it) && ServiceMarker.isReservation(it))) {
            throw new IllegalArgumentException("not a list of services");
        }
        return lines;
    }

    /// @return whether the names have changed
    boolean update(EngineContents contents) {
        Set<String> next = new TreeSet<>(contents.isComplete() ? Set.of() : markers);
        contents.services().forEach(it -> next.add(ServiceMarker.reservation(it)));
        boolean changed = !next.equals(markers);
        markers = next;
        file.trySave(next);
        return changed;
    }

    Set<String> markers() {
        return markers;
    }
}

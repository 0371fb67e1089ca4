// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import warren.net.IpPrefix;

/// Updates the program's longest-prefix table while packets use it. After every single write, an
/// address has its old destination, its new one, or the normal path. Deleting an entry would not
/// ensure that: it exposes the enclosing block, whose owner may be reached without encryption.
/// Confined to the reconcile loop.
public final class DestinationTable {
    interface Store {
        void put(IpPrefix prefix, Destination destination) throws IOException;

        void delete(IpPrefix prefix) throws IOException;
    }

    private final Store store;
    private final Map<IpPrefix, Destination> installed = new HashMap<>();

    DestinationTable(Store store) {
        this.store = store;
    }

    /// What the kernel has now.
    public Map<IpPrefix, Destination> entries() {
        return Collections.unmodifiableMap(installed);
    }

    /// Moves every prefix that differs from the wanted table to the normal path.
    public void restrict(Map<IpPrefix, Destination> wanted) throws IOException {
        Set<IpPrefix> all = new HashSet<>(installed.keySet());
        all.addAll(wanted.keySet());
        for (IpPrefix prefix : all) {
            if (!Objects.equals(installed.get(prefix), wanted.get(prefix))) {
                put(prefix, new Destination.Normal());
            }
        }
    }

    /// @param wanted IPv4 prefixes, which also stand for their IPv6 prefixes
    public void set(Map<IpPrefix, Destination> wanted) throws IOException {
        restrict(wanted);
        for (Map.Entry<IpPrefix, Destination> entry : wanted.entrySet()) {
            put(entry.getKey(), entry.getValue());
        }
        for (IpPrefix prefix : List.copyOf(installed.keySet())) {
            if (!wanted.containsKey(prefix)) {
                store.delete(prefix);
                installed.remove(prefix);
            }
        }
    }

    private void put(IpPrefix prefix, Destination destination) throws IOException {
        if (!destination.equals(installed.get(prefix))) {
            store.put(prefix, destination);
            installed.put(prefix, destination);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import warren.linux.bpf.BpfMap;

/// Updates the program's table of the traffic that access rules admit. Traffic without an entry
/// takes the normal path, so every subset of the wanted entries is safe. Confined to the reconcile
/// loop.
public final class PermitTable {
    private static final byte[] UNUSED_VALUE = {0};

    private final BpfMap map;
    private final Set<PermitKey> installed = new HashSet<>();

    PermitTable(BpfMap map) {
        this.map = map;
    }

    public int capacity() {
        return map.capacity();
    }

    /// Deletes the entries that are not wanted, and returns them.
    public List<PermitKey> restrict(Set<PermitKey> wanted) throws IOException {
        List<PermitKey> unwanted = installed.stream().filter(it -> !wanted.contains(it)).toList();
        for (PermitKey permit : unwanted) {
            map.delete(permit.encode());
            installed.remove(permit);
        }
        return unwanted;
    }

    /// Adds the entries that are missing.
    ///
    /// @param wanted the entries of the last successful [#restrict], at most [#capacity]
    public void complete(Set<PermitKey> wanted) throws IOException {
        if (installed.size() == wanted.size()) {
            return;
        }
        for (PermitKey permit : wanted) {
            if (!installed.contains(permit)) {
                map.put(permit.encode(), UNUSED_VALUE);
                installed.add(permit);
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.linux.bpf.BpfMap;

/// Updates the program's table of the traffic that access rules admit. Traffic without an entry
/// takes the normal path, so every subset of the wanted entries is safe. Confined to the reconcile
/// loop.
public final class PermitTable {
    private static final byte[] UNUSED_VALUE = {0};

    private final BpfMap map;
    /// How often each entry is wanted, because the entries of a rule may overlap.
    private final Map<PermitKey, Integer> wanted = new HashMap<>();

    /// Wanted, and not in the kernel's table.
    private final Set<PermitKey> missing = new LinkedHashSet<>();

    /// In the kernel's table, and not wanted.
    private final Set<PermitKey> surplus = new LinkedHashSet<>();

    PermitTable(BpfMap map) {
        this.map = map;
    }

    public int capacity() {
        return map.capacity();
    }

    /// Notes an entry for the next [#complete]. At most [#capacity] entries may be wanted.
    public void want(PermitKey permit) {
        if (wanted.merge(permit, 1, Integer::sum) == 1 && !surplus.remove(permit)) {
            missing.add(permit);
        }
    }

    /// Undoes one call of [#want].
    public void release(PermitKey permit) {
        if (wanted.computeIfPresent(permit, (_, count) -> count == 1 ? null : count - 1) == null
                && !missing.remove(permit)) {
            surplus.add(permit);
        }
    }

    /// Deletes the entries that are no longer wanted, and returns them.
    public List<PermitKey> restrict() throws IOException {
        List<PermitKey> unwanted = List.copyOf(surplus);
        for (PermitKey permit : unwanted) {
            map.delete(permit.encode());
            surplus.remove(permit);
        }
        return unwanted;
    }

    /// Adds the entries that are missing. Call it after a successful [#restrict].
    public void complete() throws IOException {
        for (PermitKey permit : List.copyOf(missing)) {
            map.put(permit.encode(), UNUSED_VALUE);
            missing.remove(permit);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.util.HashMap;
import java.util.Map;
import warren.net.IpAddress;

/// Limits concurrent work for each client and in total. Half of the total is reserved for light
/// users, so that a few busy containers cannot lock the others out. Thread-safe.
final class Quota {
    private static final int LIGHT_USE = 8;

    private final int perClient;
    private final int total;
    private final Map<IpAddress, Integer> byClient = new HashMap<>();
    private int used;

    Quota(int perClient, int total) {
        this.perClient = perClient;
        this.total = total;
    }

    synchronized boolean tryAcquire(IpAddress client) {
        int held = byClient.getOrDefault(client, 0);
        if (held >= perClient || used >= (held < LIGHT_USE ? total : total / 2)) {
            return false;
        }
        byClient.put(client, held + 1);
        used++;
        return true;
    }

    synchronized void release(IpAddress client) {
        byClient.computeIfPresent(client, (_, held) -> held == 1 ? null : held - 1);
        used--;
    }

    synchronized boolean isUnused() {
        return used == 0;
    }
}

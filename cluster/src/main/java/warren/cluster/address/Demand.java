// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.HashMap;
import java.util.Map;
import warren.cluster.node.ContainerNetwork;

/// How many addresses this node needs in each network: for the requests that are waiting for a new
/// block, and for the containers that ran recently. Confined like its [AddressPlan].
final class Demand {
    /// A waiting request is repeated within [AddressPlan#SETTLE_NANOS]. One that has not been
    /// repeated for this long was abandoned.
    private static final long ABANDONED_NANOS = 2 * AddressPlan.SETTLE_NANOS;

    /// How long a peak counts after the demand has fallen. Long enough to restart a container
    /// without changing a claim, and short enough for a rolling update in a crowded network.
    static final long PEAK_NANOS = 60_000_000_000L;

    private record Request(ContainerNetwork network, long askedNanos) {}

    /// @param fallen whether the demand is below the peak, which it has been since `fallenNanos`
    private record Peak(int count, boolean fallen, long fallenNanos) {}

    private final Map<String, Request> requests = new HashMap<>();
    private final Map<ContainerNetwork, Peak> peaks = new HashMap<>();

    void startWaiting(String name, ContainerNetwork network, long nowNanos) {
        requests.put(name, new Request(network, nowNanos));
    }

    void stopWaiting(String name) {
        requests.remove(name);
    }

    /// The number of requests that are waiting for an address in this network.
    int waiting(ContainerNetwork network, long nowNanos) {
        requests.values().removeIf(request -> nowNanos - request.askedNanos > ABANDONED_NANOS);
        return (int) requests.values().stream().filter(it -> it.network.equals(network)).count();
    }

    /// Records how many addresses are in use now.
    void record(ContainerNetwork network, int used, long nowNanos) {
        int count = used + waiting(network, nowNanos);
        Peak peak = peaks.get(network);
        if (peak == null
                || count >= peak.count
                || (peak.fallen && nowNanos - peak.fallenNanos >= PEAK_NANOS)) {
            peak = new Peak(count, false, 0);
        } else if (!peak.fallen) {
            peak = new Peak(peak.count, true, nowNanos);
        }
        peaks.put(network, peak);
    }

    /// The recent peak of the addresses in use plus the waiting requests, as of the last [#record].
    int peak(ContainerNetwork network) {
        Peak peak = peaks.get(network);
        return peak == null ? 0 : peak.count;
    }
}

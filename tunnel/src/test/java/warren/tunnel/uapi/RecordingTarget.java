// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import warren.net.InterfaceState;

/// A device that records its requests and returns what a test wants. Thread-safe enough for a test
/// that awaits each answer.
final class RecordingTarget implements UapiTarget {
    final List<UapiLine> applied = Collections.synchronizedList(new ArrayList<>());
    volatile InterfaceState state = new InterfaceState(null, 0, 0, List.of());
    volatile int errno;

    @Override
    public InterfaceState state() {
        return state;
    }

    @Override
    public int apply(List<UapiLine> lines) {
        applied.addAll(lines);
        return errno;
    }

    volatile TunnelCounters counters;

    @Override
    public TunnelCounters counters() {
        return counters;
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Connections that one workload opens to another.
record Flow(Workload from, Workload to) {
    Flow reversed() {
        return new Flow(to, from);
    }

    List<Workload> ends() {
        return List.of(from, to);
    }

    boolean sharesNetwork() {
        return !Collections.disjoint(from.networks(), to.networks());
    }

    List<String> nodes() {
        return Stream.of(from.node(), to.node()).distinct().toList();
    }

    @Override
    public String toString() {
        return "%s on %s to %s on %s".formatted(from.name(), from.node(), to.name(), to.node());
    }
}

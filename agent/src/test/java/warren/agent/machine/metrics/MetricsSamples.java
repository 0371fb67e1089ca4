// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import java.util.List;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Problems of the metrics listener, for `ProblemTextTest`.
public final class MetricsSamples {
    private MetricsSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                MetricsListener.notListening(
                        Endpoint.of(IpAddress.parse("127.0.0.1"), 9586),
                        "Address already in use by exporter (PID 812)"));
    }
}

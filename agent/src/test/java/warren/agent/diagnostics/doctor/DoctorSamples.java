// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.time.Duration;
import java.util.List;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;

/// The problems that only `doctor` reports.
public final class DoctorSamples {
    private DoctorSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                Doctor.smallMtu("host-b", 1200),
                JoinPortCheck.blocked(
                        "host-b", "host-a", List.of(HostPort.parse("203.0.113.1", 51821))),
                JoinPortCheck.unresolved(
                        "host-b", "host-a", List.of(HostPort.parse("a.example.com", 51821))),
                EntryPointCheck.failed(
                                WebSocketUrl.parse("wss://host-a.example.com"),
                                new DialException(DialException.Kind.NOT_FOUND, "HTTP 404"),
                                Duration.ZERO)
                        .findings()
                        .getFirst());
    }
}

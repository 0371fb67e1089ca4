// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.util.List;
import warren.agent.machine.host.PingBurst;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// What `warren why` reports about a device.
public final class DeviceCheckSamples {
    private DeviceCheckSamples() {}

    public static List<Diagnosis> all() {
        Endpoint last = Endpoint.of(IpAddress.parse("198.51.100.7"), 40000);
        return List.of(
                DeviceChecks.lostInRestart("device laptop (10.100.0.9)", last, 51823),
                DeviceChecks.losesPings("laptop", new PingBurst(0, false), 1280),
                DeviceChecks.losesPings("laptop", new PingBurst(6, false), 1280),
                DeviceChecks.losesPings("laptop", new PingBurst(20, false), 1280));
    }
}

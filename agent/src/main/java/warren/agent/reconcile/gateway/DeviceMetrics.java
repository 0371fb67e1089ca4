// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import warren.agent.base.config.Settings;
import warren.agent.machine.device.Device;
import warren.agent.machine.device.DeviceSessions;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.NodeCore;

/// The metrics of this node's devices. Thread-safe.
record DeviceMetrics(NodeCore core, DeviceSessions sessions) {
    private static final Metric DEVICES =
            Metric.of("warren_devices", "Devices whose gateway is this node");
    private static final Metric DEVICE_INFO =
            Metric.of(
                    "warren_device_info",
                    "The device's address and network",
                    "name",
                    "address",
                    "network");
    private static final Metric DEVICE_RECEIVE_BYTES_TOTAL =
            Metric.of(
                    "warren_device_receive_bytes_total",
                    "WireGuard bytes received from the device",
                    "name");
    private static final Metric DEVICE_TRANSMIT_BYTES_TOTAL =
            Metric.of(
                    "warren_device_transmit_bytes_total",
                    "WireGuard bytes sent to the device",
                    "name");
    private static final Metric DEVICE_LAST_HANDSHAKE_SECONDS =
            Metric.of(
                    "warren_device_last_handshake_seconds",
                    "Unix time of the device's last handshake, or 0",
                    "name");
    private static final Metric DEVICE_EXPIRY_SECONDS =
            Metric.of(
                    "warren_device_expiry_seconds",
                    "Unix time at which the device expires",
                    "name");

    void addTo(Scrape scrape) {
        List<Device> all = core.map().get().local().devices();
        scrape.add(DEVICES, all.stream().filter(Device::isFirst).count());
        if (core.config().get(Settings.METRICS_PER_PEER)) {
            all.forEach(device -> addDevice(scrape, device));
        }
    }

    private void addDevice(Scrape scrape, Device device) {
        String name = device.name();
        DeviceSessions.Session session = sessions.of(device);
        Instant handshake = Objects.requireNonNullElse(session.handshake(), Instant.EPOCH);
        scrape.info(DEVICE_INFO, name, device.address().toString(), device.network());
        if (!device.isFirst()) {
            return;
        }
        scrape.add(DEVICE_RECEIVE_BYTES_TOTAL, session.rxBytes(), name);
        scrape.add(DEVICE_TRANSMIT_BYTES_TOTAL, session.txBytes(), name);
        scrape.add(DEVICE_LAST_HANDSHAKE_SECONDS, handshake.getEpochSecond(), name);
        if (device.expires() != null) {
            scrape.add(DEVICE_EXPIRY_SECONDS, device.expires().getEpochSecond(), name);
        }
    }
}

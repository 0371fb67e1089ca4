// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.io.IOException;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.membership.feature.Registry;
import warren.control.KeyStatus;
import warren.control.Routes;

/// Implements `warren key`. Thread-safe.
public record KeyFeature(NodeCore core, KeyRotation rotation, ReconcileLoop reconciler)
        implements Feature {
    private static final Metric DEVICE_INFO =
            Metric.of("wireguard_device_info", "The tunnel interface", "device", "public_key");
    private static final Metric KEY_AGE_SECONDS =
            Metric.of("warren_key_age_seconds", "Age of this node's WireGuard key");

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.KEY, _ -> rotation.status());
        registry.addRoute(Routes.ROTATE_KEY, _ -> rotate());
        registry.addFindings(Check.MEMBER, rotation::problems);
        registry.addMetrics(this::addMetrics);
    }

    /// Starts a rotation, and returns without waiting for it.
    private KeyStatus rotate() throws IOException {
        core.rejoiner().requireMember();
        KeyStatus requested =
                reconciler.call(
                        () -> {
                            rotation.request();
                            return rotation.status();
                        });
        reconciler.wake();
        return requested;
    }

    private void addMetrics(Scrape scrape) {
        KeyStatus key = rotation.status();
        scrape.info(DEVICE_INFO, core.host().tunnel().interfaceName(), key.publicKey());
        scrape.add(KEY_AGE_SECONDS, key.ageSeconds());
    }
}

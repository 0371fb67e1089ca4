// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import warren.net.limit.TokenBucket;
import warren.paths.PathEvent;

/// Logs what path discovery reports. Confined to the `paths` loop.
final class PathLog {
    private static final Logger LOG = System.getLogger(PathLog.class.getName());

    private final TokenBucket overloadLines = new TokenBucket(1, TimeUnit.MINUTES.toNanos(10));

    void transition(PathEvent.Transition it) {
        LOG.log(
                Level.DEBUG,
                "path transition id={0} from={1} to={2} reason={3}",
                it.peer(),
                it.from(),
                it.to(),
                it.reason());
    }

    void changed(PathEvent.Changed it) {
        LOG.log(
                Level.INFO,
                "path changed id={0} endpoint={1} kind={2} vxlan={3} trial={4} check={5}",
                it.peer(),
                it.endpoint(),
                it.kind(),
                it.vxlan(),
                it.trial(),
                it.health());
    }

    void overloaded(long nowNanos) {
        if (overloadLines.take(nowNanos)) {
            LOG.log(
                    Level.INFO,
                    "this host or its uplink is overloaded, slowing down path discovery");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import warren.agent.store.NodeFiles;
import warren.cluster.gossip.Gossip;

/// Keeps name pages on disk, so that a restarted agent can answer before it hears a peer. Peers
/// replace whatever is lost, so no failure here stops the node. Confined to the gossip loop.
final class NameCache {
    private static final Logger LOG = System.getLogger(NameCache.class.getName());
    private static final long SAVE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeFiles files;
    private final Gossip gossip;
    private boolean unsaved;
    private long dueNanos;

    NameCache(NodeFiles files, Gossip gossip) {
        this.files = files;
        this.gossip = gossip;
    }

    void restore() {
        try {
            gossip.restoreNames(files.names());
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(Level.WARNING, "saved names ignored reason={0}", e.getMessage());
        }
        unsaved = false;
    }

    void changed(long nowNanos) {
        if (!unsaved) {
            unsaved = true;
            dueNanos = nowNanos + SAVE_AFTER_NANOS;
        }
    }

    void saveIfDue(long nowNanos) {
        if (unsaved && dueNanos - nowNanos <= 0) {
            dueNanos = nowNanos + SAVE_AFTER_NANOS;
            save();
        }
    }

    void save() {
        if (!unsaved) {
            return;
        }
        try {
            files.saveNames(gossip.namePages());
            unsaved = false;
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "names not saved reason={0}", e.getMessage());
        }
    }
}

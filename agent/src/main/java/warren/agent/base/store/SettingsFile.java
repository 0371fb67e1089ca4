// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;

/// The settings of a running node. Changed on the reconcile loop, read by any thread.
public final class SettingsFile {
    private final NodeFiles files;
    private volatile NodeSettings current;

    public SettingsFile(NodeFiles files, NodeSettings saved) {
        this.files = files;
        this.current = saved;
    }

    public NodeSettings current() {
        return current;
    }

    public void save(NodeSettings changed) throws IOException {
        files.saveSettings(changed);
        current = changed;
    }
}

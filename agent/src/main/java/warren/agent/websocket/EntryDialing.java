// SPDX-License-Identifier: Apache-2.0
package warren.agent.websocket;

import warren.agent.config.AgentConfig;
import warren.websocket.ProxySettings;

/// What joins and running nodes share when they connect to an entry point.
public final class EntryDialing {
    /// What to do if no connection can be made.
    public static final String REMEDY =
            "see the entry point's `warren status`; its URL must end with `#` and the fingerprint of"
                    + " any untrusted certificate, also a reverse proxy's; if this host needs an HTTP"
                    + " proxy, set `proxy` in "
                    + AgentConfig.FILE
                    + " and restart the agent, which does not see your shell's HTTPS_PROXY";

    private EntryDialing() {}

    public static ProxySettings proxies(AgentConfig config) {
        return ProxySettings.of(config.services().proxy(), System.getenv());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.util.Locale;

/// The setting `fast-path`.
public enum FastPathMode {
    /// Unless the host has firewall or routing rules that may stop traffic between containers.
    AUTO,
    /// Even then.
    ON,
    OFF;

    /// As written in the configuration.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

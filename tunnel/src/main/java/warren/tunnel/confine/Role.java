// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import java.util.Locale;

/// The processes that the agent starts. Each runs as a user of its own.
public enum Role {
    /// The userspace tunnel to other nodes.
    TUNNEL(0),
    /// The userspace tunnel to devices.
    GATEWAY(1),
    RELAY(2),
    WEBSOCKET(3);

    private final int number;

    Role(int number) {
        this.number = number;
    }

    /// Counts from 0, and selects the user ID on a host without Warren's accounts.
    int number() {
        return number;
    }

    /// The account that the packages create.
    String userName() {
        return "warren-" + this;
    }

    /// The name in messages, and of the process's directory below the agent's run directory.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

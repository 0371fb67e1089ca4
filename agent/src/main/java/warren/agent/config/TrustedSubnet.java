// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import warren.agent.setting.SettingParsers;
import warren.net.IpPrefix;

/// Which subnets of the underlay may be trusted.
public final class TrustedSubnet {

    private TrustedSubnet() {}

    /// Parses a subnet in CIDR notation, such as `10.0.0.0/24`.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public static IpPrefix parse(String text) {
        return SettingParsers.trustedSubnet(text);
    }
}

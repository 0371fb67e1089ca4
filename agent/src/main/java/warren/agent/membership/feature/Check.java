// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.feature;

/// The subjects by which `status` and `doctor` group findings. Likely root causes come first.
public enum Check {
    STATE,
    AGENT,
    MEMBER,
    ENDPOINT,
    ROUTES,
    FIREWALL,
    CONNTRACK,
    CLOCK,
    PATHS,
    CONTAINERS
}

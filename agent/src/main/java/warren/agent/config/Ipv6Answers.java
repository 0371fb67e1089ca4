// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

/// Which container names have an AAAA record (`dns-ipv6`).
public enum Ipv6Answers {
    /// Only names under `warren.internal`, so that short names reach IPv4-only servers.
    AUTO,
    /// All names.
    ON,
    /// No names.
    OFF
}

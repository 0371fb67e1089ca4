// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// The exceptions to the rules of a check. `testing/systemtest/explore.md` describes each under its
/// label.
enum Exemption {
    EXPIRY_OPEN,
    EPHEMERAL_UNREACHABLE,
    CONTAINER_SCAN,
    CONTAINER_DAMAGED,
    AGENT_STOPPED,
    DNS_STOPPED,
    NAT_WITHOUT_RELAY,
    SESSION_LASTS,
    DEVICE_FILTERED,
    STATUS_CACHE,
    MTU_GROWTH,
    DEVICE_ISOLATED,
    DEVICE_SILENT,
    UNTESTABLE,
    SMALL_MTU,
    FROZEN_ADVISORY,
    CLIENT_UNCONFIRMED,
    ENTRY_WITHOUT_RELAY,
    DEVICE_OFF,
    NEW_CONTAINER,
    TRUSTED_LAN,
    RULES_FLUSHED
}

// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// What an [Application] has seen on one connection.
enum Observation {
    TRANSFERRED,
    /// The handshake passed, but the data did not.
    STALLED,
    REFUSED,
    UNREACHABLE
}

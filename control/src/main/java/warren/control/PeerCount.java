// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// How many of the other nodes this one reaches.
///
/// @param total all that have not left
/// @param connected those that answered recently
/// @param idle those to which nothing was sent recently; the rest do not answer
public record PeerCount(int total, int connected, int idle) implements Message {}

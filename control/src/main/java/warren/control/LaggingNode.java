// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A member that lacks the newest cluster secret, according to its last record.
///
/// @param rotationsLeft how many more rotations or evictions it can miss and still return; 0 if the
///     next one locks it out, and -1 if it is locked out already
public record LaggingNode(String name, String id, int rotationsLeft) implements Message {}

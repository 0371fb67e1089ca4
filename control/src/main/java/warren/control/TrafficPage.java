// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A part of one agent's answer to another about its recent traffic.
///
/// @param flows in base64; the agent's `FlowCount` has the format
/// @param more whether a further page follows
/// @param incomplete see [MissingNode.Reason#INCOMPLETE]
public record TrafficPage(String flows, boolean more, boolean incomplete) implements Message {}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

/// What the CNI plugin prints, and how it ends.
///
/// @param isDone whether it ends with success
/// @param json empty where there is nothing to say
public record CniResponse(boolean isDone, String json) {}

// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

/// The output and exit status of the CNI plugin.
///
/// @param isDone whether the plugin exits successfully
/// @param json the output; empty if there is none
public record CniResponse(boolean isDone, String json) {}

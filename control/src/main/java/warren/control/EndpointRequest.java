// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// Replaces this node's configured endpoints.
///
/// @param endpoints each `HOST[:PORT]`; empty to detect them
public record EndpointRequest(List<String> endpoints) implements Message {
    public EndpointRequest {
        endpoints = List.copyOf(endpoints);
    }
}

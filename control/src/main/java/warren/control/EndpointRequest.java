// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces this node's configured endpoints.
///
/// @param endpoints each `HOST[:PORT]`; empty to detect them. The agent refuses null, because a
/// misspelt field would otherwise erase the endpoints
public record EndpointRequest(@Nullable List<String> endpoints) implements Message {
    public EndpointRequest {
        endpoints = endpoints == null ? null : List.copyOf(endpoints);
    }
}

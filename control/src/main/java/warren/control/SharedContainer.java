// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// A container with the label `warren.share`, at one of its addresses. Only the container's own
/// node and the nodes that serve it know what it shares; elsewhere the lists are empty.
///
/// @param id Docker's short ID. A sidecar has its own ID, and the address of another container
/// @param prefixes those in the label `warren.share`
/// @param labels the names of the shared labels
/// @param variables the names of the shared environment variables
public record SharedContainer(
        String nodeId,
        String address,
        String id,
        List<String> prefixes,
        List<String> labels,
        List<String> variables)
        implements Message {}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren promote`: give a container that keeps data all its names, whichever container holds
/// them.
///
/// @param name the container's name or one of its other names, on the node that gets the request
public record PromoteRequest(String name) implements Message {}

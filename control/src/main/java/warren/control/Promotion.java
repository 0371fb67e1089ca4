// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The response to `warren promote`.
///
/// @param names the names that the container holds now
/// @param projectOnly those of them that lead to the container only for the clients of its Compose
///     project
/// @param formerNodes the nodes whose containers have lost a name
/// @param olderNodes the nodes on 0.3.0 that go on publishing one of the names
/// @param changed false if the container already held all its names alone
public record Promotion(
        String container,
        boolean running,
        List<String> names,
        List<String> projectOnly,
        List<String> formerNodes,
        List<String> olderNodes,
        boolean changed)
        implements Message {}

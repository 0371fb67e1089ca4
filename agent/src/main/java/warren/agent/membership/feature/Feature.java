// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.feature;

/// A part of a node that has its own API routes, findings or metrics. `NodeComponents` lists
/// all features.
public interface Feature {
    /// Called once, before the node starts.
    void register(Registry registry);
}

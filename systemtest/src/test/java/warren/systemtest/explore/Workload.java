// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// A container or a device in the model.
///
/// @param node the container's node, or the device's gateway
/// @param network `default`, or one of the isolated networks `red` and `blue`
/// @param allow the one client that its access rule lists; empty without a rule
record Workload(String name, String node, boolean isDevice, String network, String allow) {}

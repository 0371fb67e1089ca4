// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

/// What gossip says about a container with the label `warren.share`. The nodes that serve discovery
/// fetch the container's description separately.
///
/// @param id Docker's short ID
/// @param hash identifies the version of the description
public record Share(String id, int hash, Readiness readiness) {
    public static final int ID_LENGTH = 12;
}

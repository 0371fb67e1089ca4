// SPDX-License-Identifier: Apache-2.0

/// The agent's half of the CNI plugin `warren`: everything but the launcher, the script that a
/// container runtime starts (`packaging/cni`). It implements the
/// [specification](https://github.com/containernetworking/cni/blob/spec-v1.1.0/SPEC.md) on top of
/// [warren.agent.reconcile.Attachments]. [Netavark] adapts it to the plugin API of Podman 5.
@NullMarked
package warren.agent.engine.cni;

import org.jspecify.annotations.NullMarked;

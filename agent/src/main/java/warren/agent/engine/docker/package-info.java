// SPDX-License-Identifier: Apache-2.0

/// The Docker integration: the network and IPAM driver, the client of Docker's API, and named
/// networks. Containers are attached through [warren.agent.reconcile.Attachments].
@NullMarked
package warren.agent.engine.docker;

import org.jspecify.annotations.NullMarked;

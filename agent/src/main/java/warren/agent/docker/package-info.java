// SPDX-License-Identifier: Apache-2.0

/// The Docker integration: the network and IPAM driver, the client of Docker's API, and named
/// networks. Containers are attached through [warren.agent.attach.Attachments].
@NullMarked
package warren.agent.docker;

import org.jspecify.annotations.NullMarked;

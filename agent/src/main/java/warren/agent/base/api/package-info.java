// SPDX-License-Identifier: Apache-2.0

/// The agent's API over HTTP on a Unix socket. It routes requests to the
/// [warren.agent.base.api.AgentApi] and turns refusals into responses. It knows the API's records
/// and nothing about networks. `docs/reference/api.md` describes the API for its users.
@NullMarked
package warren.agent.base.api;

import org.jspecify.annotations.NullMarked;

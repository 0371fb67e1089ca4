// SPDX-License-Identifier: Apache-2.0

/// The agent's API as records: requests and responses, their JSON, and a client for the agent's
/// Unix socket. The command line, the CNI plugin and the agent itself all depend on it; it depends
/// on none of Warren's modules.
///
/// A record's components are its JSON fields, so renaming one changes the API.
@NullMarked
package warren.control;

import org.jspecify.annotations.NullMarked;

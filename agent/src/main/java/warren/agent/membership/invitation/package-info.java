// SPDX-License-Identifier: Apache-2.0

/// Issues, stores and redeems invitations.
@NullMarked
package warren.agent.membership.invitation;

import org.jspecify.annotations.NullMarked;

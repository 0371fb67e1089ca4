// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.util.List;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption;
import warren.control.Diagnosis;

/// The problems of an issuer.
public final class InvitationSamples {
    private InvitationSamples() {}

    public static List<Diagnosis> all() {
        var id = InvitationId.parse("5d1c7e0b9a3f2468");
        return List.of(RefusedAttempts.problem(id, Redemption.Denied.CANCELLED, 3));
    }
}

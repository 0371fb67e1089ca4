// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The only response that contains an invitation's text.
///
/// @param invitation the secret text for `warren join`
/// @param expires in RFC 3339 format, UTC
/// @param warnings why a node may be unable to use the invitation, one sentence each
/// @param worker null for an admin
public record NewInvitation(
        String invitation,
        String id,
        String expires,
        int uses,
        List<String> warnings,
        @Nullable WorkerRights worker)
        implements Message {
    @Override
    public String toString() {
        return "NewInvitation[invitation=(redacted), id=" + id + "]";
    }
}

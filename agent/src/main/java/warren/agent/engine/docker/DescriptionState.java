// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.naming.discovery.EncodedDescription;

/// What the agent knows of a container's description. Immutable.
///
/// @param isRead false if the container is not shared, or the request for its description failed
/// @param encoded null if the description is unread, too large, incomplete or without consent
/// @param missing the labels and variables that would have to be shared too; see [WithheldSettings]
/// @param consent why the description was not requested; `GIVEN` in all other cases
/// @param misspelt see [MisspeltPrefixes]
record DescriptionState(
        boolean isRead,
        @Nullable EncodedDescription encoded,
        List<String> missing,
        ShareConsent.Result consent,
        List<String> misspelt) {
    static final DescriptionState UNREAD = new DescriptionState(false, null, List.of());

    DescriptionState(boolean isRead, @Nullable EncodedDescription encoded, List<String> missing) {
        this(isRead, encoded, missing, ShareConsent.Result.GIVEN, List.of());
    }

    static DescriptionState withoutConsent(ShareConsent.Result reason) {
        return new DescriptionState(true, null, List.of(), reason, List.of());
    }

    /// @param encoded null if the description is too large
    static DescriptionState read(@Nullable EncodedDescription encoded) {
        return new DescriptionState(true, encoded, List.of());
    }

    DescriptionState withMisspelt(List<String> prefixes) {
        return new DescriptionState(isRead, encoded, missing, consent, prefixes);
    }

    boolean isTooLarge() {
        return isRead
                && encoded == null
                && missing.isEmpty()
                && consent == ShareConsent.Result.GIVEN;
    }
}

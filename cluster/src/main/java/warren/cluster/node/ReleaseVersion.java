// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.module.ModuleDescriptor;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The release version in a node record. It is for display only; see [NodeRecord#isTooOld].
final class ReleaseVersion {
    private static final Pattern VALID = Pattern.compile("[0-9A-Za-z.+~_-]{1,32}");

    static final String CURRENT =
            Optional.ofNullable(ReleaseVersion.class.getModule().getDescriptor())
                    .flatMap(ModuleDescriptor::rawVersion)
                    .filter(VALID.asMatchPredicate())
                    .orElse("unversioned");

    private ReleaseVersion() {}

    /// Null if the bytes are not a valid version string. The record itself stays valid, as it does
    /// on older nodes that skip the field.
    static @Nullable String decode(byte[] bytes) {
        String text = new String(bytes, US_ASCII);
        return VALID.matcher(text).matches() ? text : null;
    }
}

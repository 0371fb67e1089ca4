// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.control.text.TokenText;

/// `warren init --secret-file`.
///
/// @param secret 32 random bytes in base64
/// @param rotateAfterSeconds how long the secret admits nodes; null for the default
/// @param neverRotate whether the secret admits nodes until it is rotated by other means
public record SecretInitRequest(
        @Inline InitRequest init,
        String secret,
        @Nullable Long rotateAfterSeconds,
        boolean neverRotate)
        implements Message {
    public static final Duration DEFAULT_LIFETIME = Duration.ofHours(1);
    public static final Duration MAX_LIFETIME = Duration.ofDays(365);

    public SecretInitRequest {
        secret = TokenText.clean(secret);
    }

    @Override
    public String toString() {
        return "SecretInitRequest[init=" + init + ", secret=(redacted)]";
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import warren.control.InitRequest;
import warren.control.Message;
import warren.control.json.Inline;
import warren.control.text.TokenText;

/// `warren init --secret-file`.
///
/// @param secret 32 random bytes in base64
public record SecretInitRequest(@Inline InitRequest init, String secret) implements Message {
    public SecretInitRequest {
        secret = TokenText.clean(secret);
    }

    @Override
    public String toString() {
        return "SecretInitRequest[init=" + init + ", secret=(redacted)]";
    }
}

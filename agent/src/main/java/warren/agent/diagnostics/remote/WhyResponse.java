// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import org.jspecify.annotations.Nullable;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.control.WhyRefusal;
import warren.control.WhyResult;

/// The response to [Request.Why], which is either a result or a refusal.
public record WhyResponse(@Nullable WhyResult result, @Nullable WhyRefusal refusal) {
    static WhyResponse read(byte[] json) throws MalformedJsonException {
        try {
            return new WhyResponse(Message.read(WhyResult.class, json), null);
        } catch (MalformedJsonException _) { // a refusal has no headline
            return new WhyResponse(null, Message.read(WhyRefusal.class, json));
        }
    }
}

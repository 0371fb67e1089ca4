// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/// Initialises the classes that read JSON, on a thread of its own, while a command connects and
/// waits for its first response. That takes about 20 ms, mostly for `BigDecimal` and annotations.
/// Thread-safe.
final class JsonPreloader {
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private JsonPreloader() {}

    /// Only the first call has an effect.
    static void start() {
        if (!STARTED.getAndSet(true)) {
            Thread.ofPlatform().name("json-preload").daemon().start(JsonPreloader::load);
        }
    }

    private static void load() {
        try {
            var _ = Json.parse("{}".getBytes(StandardCharsets.US_ASCII));
            RecordLayout.of(Status.class).fields.forEach(RecordLayout.Field::isNullable);
        } catch (MalformedJsonException e) {
            throw new IllegalStateException("the sample is valid", e);
        }
    }
}

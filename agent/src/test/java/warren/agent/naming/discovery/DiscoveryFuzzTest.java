// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BooleanSupplier;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.Share;
import warren.agent.naming.names.ShareMarker;

final class DiscoveryFuzzTest {
    private static final ListedContainer WEB =
            DiscoveryApiTest.container(1, "a".repeat(40), Readiness.READY, Map.of("a", "b"));

    @FuzzTest
    void filters(byte[] json) {
        String text = new String(json, UTF_8);
        acceptsOrExplains(() -> QueryFilters.parse(text).containers().test(WEB));
        acceptsOrExplains(
                () -> QueryFilters.parse(text).events().test(new Listing.Event("start", WEB.id())));
        acceptsOrExplains(() -> NamePattern.parse(text).matches("a".repeat(40)));
    }

    private static void acceptsOrExplains(BooleanSupplier filter) {
        try {
            boolean _ = filter.getAsBoolean();
        } catch (BadRequestException e) {
            assertTrue(e.getMessage().contains("filter"), e.getMessage());
        }
    }

    @FuzzTest
    void description(byte[] bytes) {
        DescriptionMessage message = DescriptionMessage.parse(bytes);
        if (message != null) {
            assertArrayEquals(Arrays.copyOf(bytes, message.encode().length), message.encode());
        }
        EncodedDescription description = EncodedDescription.of(bytes);
        // Replacing invalid UTF-8 can triple the length.
        if (description != null && bytes.length < Description.MAX_BYTES / 4) {
            assertEquals(
                    description.decode(),
                    EncodedDescription.of(description.decode().encode()).decode());
        }
        Share share = ShareMarker.parse(new String(bytes, UTF_8));
        if (share != null) {
            assertArrayEquals(bytes, ShareMarker.encode(share).getBytes(UTF_8));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import warren.linux.netlink.PayloadReader;

final class RuleDecoderFuzzTest {
    private static final RuleDecoder.Context CONTEXT =
            new RuleDecoder.Context() {
                @Override
                public SetContent set(String name) {
                    return new SetContent(4, Map.of(Verdict.DROP, List.of(Range.of(1, 9))));
                }

                @Override
                public Map<Integer, String> links() {
                    return Map.of(1, "lo");
                }
            };

    @FuzzTest
    void expressions(byte[] bytes) throws IOException {
        assertFalse(
                RuleDecoder.decode(PayloadReader.of(bytes).attributes(), false, CONTEXT).isEmpty());

        Attributes attributes = new Attributes(PayloadReader.of(bytes).attributes());
        var _ = BaseChain.decode(1, attributes);
        var _ = SetContent.of(List.of(SetContent.Element.decode(attributes)), 4, true);
    }
}

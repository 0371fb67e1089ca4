// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The elements of a set or a verdict map of nftables. Immutable.
///
/// @param keyBytes the length of a key; 0 if the keys do not say exactly what the set matches
/// @param keys grouped by verdict, which is `CONTINUE` in a plain set
record SetContent(int keyBytes, Map<Verdict, List<Range>> keys) {
    /// A set that is too large to read, or whose elements change without a transaction.
    static final SetContent UNKNOWN = new SetContent(0, Map.of(Verdict.DROP, List.of()));

    // Numbers of `include/uapi/linux/netfilter/nf_tables.h`.
    private static final int NFTA_SET_ELEM_KEY = 1;
    private static final int NFTA_SET_ELEM_DATA = 2;
    private static final int NFTA_SET_ELEM_FLAGS = 3;
    private static final int NFTA_SET_ELEM_KEY_END = 10;
    private static final int NFT_SET_ELEM_INTERVAL_END = 1;

    /// @param isPlain false for the catch-all element `*`, and for a range of concatenated keys
    record Element(BigInteger key, boolean endsInterval, boolean isPlain, Verdict verdict) {
        static Element decode(Attributes element) {
            return new Element(
                    new BigInteger(1, element.data(NFTA_SET_ELEM_KEY)),
                    element.hasFlag(NFTA_SET_ELEM_FLAGS, NFT_SET_ELEM_INTERVAL_END),
                    element.has(NFTA_SET_ELEM_KEY) && !element.has(NFTA_SET_ELEM_KEY_END),
                    element.has(NFTA_SET_ELEM_DATA)
                            ? element.verdict(NFTA_SET_ELEM_DATA)
                            : Verdict.CONTINUE);
        }
    }

    /// @param intervals whether each element extends to just before the next one
    static SetContent of(List<Element> elements, int keyBytes, boolean intervals) {
        List<Element> sorted = new ArrayList<>(elements);
        sorted.sort(Comparator.comparing(Element::key).thenComparing(it -> !it.endsInterval));
        Map<Verdict, List<Range>> keys = new LinkedHashMap<>();
        for (int i = 0; i < sorted.size(); i++) {
            Element element = sorted.get(i);
            if (element.endsInterval) {
                continue;
            }
            BigInteger last = element.key;
            if (intervals) {
                BigInteger next =
                        i + 1 < sorted.size()
                                ? sorted.get(i + 1).key
                                : BigInteger.ONE.shiftLeft(8 * keyBytes);
                last = last.max(next.subtract(BigInteger.ONE));
            }
            keys.computeIfAbsent(element.verdict, _ -> new ArrayList<>())
                    .add(new Range(element.key, last));
        }
        return new SetContent(sorted.stream().allMatch(Element::isPlain) ? keyBytes : 0, keys);
    }
}

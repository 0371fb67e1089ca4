// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import java.util.regex.Pattern;
import warren.lab.LabException;

/// One sample of `cpu-clock`.
///
/// @param stack kernel functions, the innermost first; empty in user space
record PerfSample(double seconds, List<String> stack) {
    private static final Pattern EMPTY_LINE = Pattern.compile("\n\\s*\n");

    /// Parses the output of `perf script -F period,ip,sym` for a recording with kernel call chains.
    static List<PerfSample> parse(String script) {
        List<PerfSample> samples =
                EMPTY_LINE
                        .splitAsStream(script)
                        .filter(text -> !text.isBlank())
                        .map(PerfSample::parseOne)
                        .toList();
        if (samples.stream().flatMap(it -> it.stack.stream()).allMatch("[unknown]"::equals)) {
            throw new LabException("perf found no kernel symbols; check kernel.kptr_restrict");
        }
        return samples;
    }

    private static PerfSample parseOne(String text) {
        List<String> lines = text.strip().lines().map(String::strip).toList();
        return new PerfSample(
                Long.parseLong(lines.getFirst()) / 1e9,
                lines.stream().skip(1).map(line -> line.substring(line.indexOf(' ') + 1)).toList());
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Prints problems in the style of a compiler's errors:
///
/// ```text
/// problem: the agent on web-2 is not running [peer-agent-down]
///   - its tunnel answers pings
///   fix: start the agent on web-2:
///          systemctl start warren
/// ```
///
/// @param columns the width at which text wraps. Commands never wrap, so that they can be copied
public record ReportText(PrintStream out, int columns) {
    /// For output to a file or a pipe, where `grep` should find a whole sentence.
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /// A word, which includes any code in backticks.
    private static final Pattern WORD = Pattern.compile("(?:`[^`]*+`|\\S)++");

    public void print(Diagnosis problem) {
        paragraph("problem: ", problem.headline() + " [" + problem.code() + "]");
        details(problem.evidence(), problem.remedies());
    }

    /// Prints a refusal. A single plain remedy stays on the summary's line if both fit.
    public void print(String label, Diagnosis refusal) {
        List<Remedy> remedies = refusal.remedies();
        if (refusal.evidence().isEmpty()
                && remedies.size() == 1
                && remedies.getFirst().command() == null) {
            String line = label + refusal.summary() + "; " + remedies.getFirst().text();
            if (line.length() <= columns) {
                out.println(line);
                return;
            }
        }
        paragraph(label, refusal.summary());
        details(refusal.evidence(), remedies);
    }

    public void details(List<String> evidence, List<Remedy> remedies) {
        evidence.forEach(line -> paragraph("  - ", line));
        String label = "  fix: ";
        for (Remedy remedy : remedies) {
            paragraph(label, remedy.text() + (remedy.command() == null ? "" : ":"));
            if (remedy.command() != null) {
                out.println("         " + remedy.command());
            }
            label = "  or:  ";
        }
    }

    /// Prints wrapped text after a label. Further lines are indented by the label's length.
    public void paragraph(String label, String text) {
        List<String> words = WORD.matcher(text).results().map(it -> it.group() + " ").toList();
        String start = label;
        for (String line : wrap(words, columns - label.length())) {
            out.println((start + line).stripTrailing());
            start = " ".repeat(label.length());
        }
    }

    /// Fills lines with the parts of a text. A part that is wider than `width` gets its own line.
    ///
    /// @param parts each with the spaces that follow it
    public static List<String> wrap(List<String> parts, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String part : parts) {
            if (!line.isEmpty() && line.length() + part.stripTrailing().length() > width) {
                lines.add(line.toString().stripTrailing());
                line.setLength(0);
            }
            line.append(part);
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }
}

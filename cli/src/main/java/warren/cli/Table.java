// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.control.ReportText;

/// A table for a terminal: upper-case headers, two spaces between columns, right-aligned numbers,
/// no trailing spaces. Confined to the command that prints it.
final class Table {
    private static final String GAP = "  ";

    /// A cell wraps only between these parts: words, the items of a list, and code in backticks.
    private static final Pattern PART = Pattern.compile("(?:`[^`]*+`|[^ ,])++,* *|[ ,]+");

    /// If those parts are too wide, long names also wrap after a hyphen or underscore.
    private static final Pattern SHORT_PART =
            Pattern.compile("(?:`[^`]*+`|[^ ,_-])++[_-]*,* *|[ ,_-]+");

    private final List<String> headers;
    private final List<Boolean> rightAligned;
    private final List<List<String>> rows = new ArrayList<>();

    /// @param headers the titles of the columns; `>` at the start aligns a column to the right
    Table(String... headers) {
        this.rightAligned = List.of(headers).stream().map(head -> head.startsWith(">")).toList();
        this.headers = List.of(headers).stream().map(head -> head.replaceFirst("^>", "")).toList();
    }

    /// A table with one row for each item. An empty cell becomes a dash.
    ///
    /// @param columns by their headers
    static <T> Table of(List<T> items, SequencedMap<String, Function<T, String>> columns) {
        Table table = new Table(columns.keySet().toArray(String[]::new));
        for (T item : items) {
            table.add(
                    columns.values().stream()
                            .map(it -> it.apply(item))
                            .map(it -> it.isEmpty() ? "-" : it)
                            .toArray(String[]::new));
        }
        return table;
    }

    void add(String... cells) {
        if (cells.length != headers.size()) {
            throw new IllegalArgumentException(
                    cells.length + " cells for " + headers.size() + " heads");
        }
        rows.add(List.of(cells));
    }

    void print(PrintStream out) {
        print(new ReportText(out, ReportText.UNLIMITED));
    }

    /// Wraps the widest columns until the table fits, or until only single words are left.
    void print(ReportText report) {
        int[] widths = widths();
        int excess = excess(widths, report);
        if (excess > 0) {
            int[] least = leastWidths(widths, PART);
            narrow(
                    widths,
                    excess(least, report) > 0 ? leastWidths(widths, SHORT_PART) : least,
                    excess);
        }
        StringBuilder text = new StringBuilder();
        appendLine(text, headers, widths);
        for (List<String> row : rows) {
            if (excess > 0) {
                appendWrapped(text, row, widths);
            } else {
                appendLine(text, row, widths);
            }
        }
        report.out().print(text); // at once, because the stream flushes after each line
    }

    private static int excess(int[] widths, ReportText report) {
        return Arrays.stream(widths).sum() + GAP.length() * (widths.length - 1) - report.columns();
    }

    private void appendWrapped(StringBuilder text, List<String> row, int[] widths) {
        List<List<String>> cells =
                IntStream.range(0, widths.length)
                        .mapToObj(it -> wrap(row.get(it), widths[it]))
                        .toList();
        int height = cells.stream().mapToInt(List::size).max().orElse(0);
        for (int line = 0; line < height; line++) {
            int at = line;
            appendLine(
                    text,
                    cells.stream().map(it -> at < it.size() ? it.get(at) : "").toList(),
                    widths);
        }
    }

    private int[] leastWidths(int[] widths, Pattern part) {
        return IntStream.range(0, widths.length)
                .map(it -> rightAligned.get(it) ? widths[it] : longestPart(it, part))
                .toArray();
    }

    private static void narrow(int[] widths, int[] least, int excess) {
        for (int step = 0; step < excess; step++) {
            IntStream.range(0, widths.length)
                    .filter(it -> widths[it] > least[it])
                    .boxed()
                    .max(Comparator.comparingInt(it -> widths[it]))
                    .ifPresent(it -> widths[it]--);
        }
    }

    private int longestPart(int column, Pattern part) {
        return rows.stream()
                .flatMap(row -> parts(row.get(column), part).stream())
                .mapToInt(it -> it.stripTrailing().length())
                .reduce(headers.get(column).length(), Math::max);
    }

    private static List<String> wrap(String cell, int width) {
        if (cell.length() <= width) {
            return List.of(cell);
        }
        return ReportText.wrap(
                parts(cell, PART).stream()
                        .flatMap(
                                it ->
                                        it.stripTrailing().length() > width
                                                ? parts(it, SHORT_PART).stream()
                                                : Stream.of(it))
                        .toList(),
                width);
    }

    private static List<String> parts(String cell, Pattern part) {
        return part.matcher(cell).results().map(MatchResult::group).toList();
    }

    private int[] widths() {
        int[] widths = new int[headers.size()];
        for (int column = 0; column < widths.length; column++) {
            widths[column] = headers.get(column).length();
            for (List<String> row : rows) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        return widths;
    }

    private void appendCells(StringBuilder text, List<String> cells, int[] widths) {
        for (int column = 0; column < widths.length; column++) {
            String cell = cells.get(column);
            int padding = widths[column] - cell.length();
            if (rightAligned.get(column)) {
                text.repeat(' ', padding).append(cell);
            } else {
                text.append(cell).repeat(' ', padding);
            }
            text.append(GAP);
        }
    }

    private void appendLine(StringBuilder text, List<String> cells, int[] widths) {
        int start = text.length();
        appendCells(text, cells, widths);
        while (text.length() > start && text.charAt(text.length() - 1) == ' ') {
            text.setLength(text.length() - 1);
        }
        text.append('\n');
    }
}

// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import warren.control.ReportText;

/// A table for a terminal: upper-case headers, two spaces between columns, right-aligned numbers,
/// no trailing spaces. Confined to the command that prints it.
final class Table {
    private static final String GAP = "  ";

    /// The least width of a wrapped column, even if the other columns fill the terminal.
    private static final int MIN_WRAPPED = 24;

    private final List<String> headers;
    private final List<Boolean> rightAligned;
    private final List<List<String>> rows = new ArrayList<>();

    /// @param headers the titles of the columns; `>` at the start aligns a column to the right
    Table(String... headers) {
        this.rightAligned = List.of(headers).stream().map(head -> head.startsWith(">")).toList();
        this.headers = List.of(headers).stream().map(head -> head.replaceFirst("^>", "")).toList();
    }

    void add(String... cells) {
        if (cells.length != headers.size()) {
            throw new IllegalArgumentException(
                    cells.length + " cells for " + headers.size() + " heads");
        }
        rows.add(List.of(cells));
    }

    void print(PrintStream out) {
        int[] widths = widths();
        StringBuilder text = new StringBuilder();
        appendLine(text, headers, widths);
        for (List<String> row : rows) {
            appendLine(text, row, widths);
        }
        out.print(text); // at once, because the stream flushes after each line
    }

    /// Wraps the last column, which must be aligned to the left.
    void print(ReportText report) {
        int[] widths = Arrays.copyOf(widths(), headers.size() - 1);
        int indent = Arrays.stream(widths).map(width -> width + GAP.length()).sum();
        var wrapped =
                new ReportText(report.out(), Math.max(report.columns(), indent + MIN_WRAPPED));
        for (List<String> row : Stream.concat(Stream.of(headers), rows.stream()).toList()) {
            StringBuilder label = new StringBuilder();
            appendCells(label, row, widths);
            wrapped.paragraph(label.toString(), row.getLast());
        }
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

// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.util.Locale;

/// Recognises misspelt names.
public final class Spelling {
    private static final int MAX_EDITS = 2;

    private Spelling() {}

    /// Whether two names differ only in case, in punctuation and in up to two letters.
    public static boolean resembles(String typed, String name) {
        String a = letters(typed);
        String b = letters(name);
        return Math.abs(a.length() - b.length()) <= MAX_EDITS && distance(a, b) <= MAX_EDITS;
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    }

    /// The edit distance, in which swapping two neighbours is one edit.
    public static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int best = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    best = Math.min(best, edits[i - 2][j - 2] + 1);
                }
                edits[i][j] = Math.min(best, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
            }
        }
        return edits[a.length()][b.length()];
    }
}

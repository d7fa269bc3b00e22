package io.processhub.internal.support.text;

import java.util.Collection;
import java.util.Comparator;

/** Suggests corrections for misspelled names. */
public final class Suggestion {

    private Suggestion() {
    }

    /**
     * Return a message suffix that suggests the most similar known word, such as <code>;
     * did you mean 'cold-swap'?</code>
     * @return the suffix, or an empty string if no word is similar enough
     */
    public static String didYouMean(String given, Collection<String> known) {
        return known.stream()
            .filter((word) -> isLike(given, word))
            .min(Comparator.<String>comparingInt((word) -> distance(given, word))
                .thenComparing(Comparator.naturalOrder()))
            .map((word) -> "; did you mean '" + word + "'?")
            .orElse("");
    }

    /**
     * Return whether two words are similar enough for a suggestion. The limit for the
     * edit distance is at least two, which is the cost of swapping two letters.
     */
    private static boolean isLike(String given, String word) {
        int distance = distance(given, word);
        return distance < word.length() && distance <= Math.max(2, Math.max(given.length(), word.length()) / 3);
    }

    /** Return the Levenshtein distance between two words, ignoring case. */
    static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (same(from.charAt(i - 1), to.charAt(j - 1)) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }

    private static boolean same(char one, char other) {
        return Character.toLowerCase(one) == Character.toLowerCase(other);
    }

}

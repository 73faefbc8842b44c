package io.ashlar.capacity.planner.expression;

import java.util.Collection;
import java.util.Comparator;

/** Finds the word that a mistyped one was meant to be. */
public final class SpellingSuggester {
  private SpellingSuggester() {}

  /** {@return "; did you mean X?" for the nearest of the known words, or an empty string} */
  public static String suggestion(String word, Collection<String> known) {
    // Suggest a word only if at most a third of the letters, rounded up, must change.
    return known.stream()
        .min(Comparator.comparingInt(candidate -> distance(candidate, word)))
        .filter(nearest -> distance(nearest, word) <= (word.length() + 2) / 3)
        .map(nearest -> "; did you mean " + nearest + "?")
        .orElse("");
  }

  /** {@return how many letters must be added, removed or replaced (Levenshtein)} */
  static int distance(String left, String right) {
    int[] row = new int[right.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= left.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[right.length()];
  }
}

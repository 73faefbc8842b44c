package io.ashlar.logging;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Replaces known secrets in a text, in time proportional to the lengths of the text and the
 * secrets.
 *
 * <p>If a secret occurs in the form {@code key=value}, only those occurrences are masked, so that a
 * short value does not hide unrelated text. Otherwise, its value is masked wherever it occurs.
 * Secrets that touch or overlap become one mask.
 */
final class TextMasker {
  /** A value that must not appear, which is not empty, and the key under which it was found. */
  record Secret(String key, String value) {}

  private TextMasker() {}

  static String mask(String text, Collection<Secret> all) {
    List<Secret> secrets =
        all.stream().filter(secret -> secret.value.length() <= text.length()).toList();
    List<String> patterns = new ArrayList<>();
    for (Secret secret : secrets) {
      patterns.add(secret.key + "=" + secret.value);
      patterns.add(secret.value);
    }
    AhoCorasick automaton = new AhoCorasick(patterns);

    int[] stateAt = new int[text.length()];
    boolean[] occurs = new boolean[automaton.size()];
    for (int i = 0, state = AhoCorasick.START; i < text.length(); i++) {
      state = automaton.next(state, text.charAt(i));
      stateAt[i] = state;
      occurs[state] = true;
    }
    // Where a prefix occurs, so do its suffixes.
    for (int state = automaton.size() - 1; state > AhoCorasick.START; state--) {
      occurs[automaton.fallback(state)] |= occurs[state];
    }

    // For each state, the length of the longest secret that ends where that state is reached.
    int[] hiddenLength = new int[automaton.size()];
    for (int i = 0; i < secrets.size(); i++) {
      int labeled = automaton.stateOf(2 * i);
      int state = occurs[labeled] ? labeled : automaton.stateOf(2 * i + 1);
      hiddenLength[state] = Math.max(hiddenLength[state], secrets.get(i).value.length());
    }
    for (int state = AhoCorasick.START + 1; state < automaton.size(); state++) {
      hiddenLength[state] = Math.max(hiddenLength[state], hiddenLength[automaton.fallback(state)]);
    }

    boolean[] isHidden = new boolean[text.length()];
    for (int i = text.length() - 1, left = 0; i >= 0; i--) {
      left = Math.max(left - 1, hiddenLength[stateAt[i]]);
      isHidden[i] = left > 0;
    }
    return replace(text, isHidden);
  }

  /** Replaces each run of hidden characters with one mask. */
  private static String replace(String text, boolean[] isHidden) {
    StringBuilder masked = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      if (!isHidden[i]) {
        masked.append(text.charAt(i));
      } else if (i == 0 || !isHidden[i - 1]) {
        masked.append(Secrets.MASK);
      }
    }
    return masked.toString();
  }
}

package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.LsmRun.Phase;
import io.ashlar.testkit.random.Weight;
import java.util.stream.Collectors;

/** A call that can change the files of the learner's store. The key and the value may be null. */
record LsmStep(Kind kind, String key, String value) {
  static final LsmStep FLUSH = new LsmStep(Kind.FLUSH, null, null);
  static final LsmStep COMPACT = new LsmStep(Kind.COMPACT, null, null);
  static final LsmStep RESTART = new LsmStep(Kind.RESTART, null, null);

  private static final int MAX_QUOTED_CHARS = 24;

  enum Kind {
    @Weight(12)
    PUT(Phase.LOG),
    @Weight(5)
    DELETE(Phase.LOG),
    @Weight(2)
    RESTART(Phase.LOG),
    @Weight(2)
    FLUSH(Phase.TABLES),
    COMPACT(Phase.COMPACTION);

    final Phase firstPhase;

    Kind(Phase firstPhase) {
      this.firstPhase = firstPhase;
    }
  }

  static LsmStep put(String key, String value) {
    return new LsmStep(Kind.PUT, key, value);
  }

  static LsmStep delete(String key) {
    return new LsmStep(Kind.DELETE, key, null);
  }

  /** Quotes a string for a message, shortened and with escapes that any terminal can show. */
  static String quote(String text) {
    if (text == null) {
      return "null";
    }
    return text.chars()
        .limit(MAX_QUOTED_CHARS)
        .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "\\u%04x".formatted(c))
        .collect(Collectors.joining("", "\"", text.length() > MAX_QUOTED_CHARS ? "...\"" : "\""));
  }

  @Override
  public String toString() {
    return switch (kind) {
      case PUT -> "put(" + quote(key) + ", " + quote(value) + ")";
      case DELETE -> "delete(" + quote(key) + ")";
      case FLUSH -> "flush()";
      case COMPACT -> "compact()";
      case RESTART -> "close the store, and open it again";
    };
  }
}

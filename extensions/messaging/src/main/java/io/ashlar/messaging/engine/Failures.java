package io.ashlar.messaging.engine;

import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Classifies and describes exceptions. */
public final class Failures {
  private static final int MAX_CAUSES = 8;
  private static final int MAX_LENGTH = 2_000;

  // Prefixes of SQLSTATE, from the appendix "Error Codes" of PostgreSQL's manual.
  private static final String TRANSACTION_ROLLBACK = "40";
  private static final String CONNECTION_EXCEPTION = "08";
  private static final String SERVER_SHUTDOWN = "57P";

  private Failures() {}

  /** Returns an exception and its causes, outermost first. */
  public static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /** Returns whether an exception or a cause has an SQLSTATE that begins with a prefix. */
  private static boolean hasSqlState(Throwable failure, String prefix) {
    return causes(failure)
        .anyMatch(cause ->
            cause instanceof SQLException e && String.valueOf(e.getSQLState()).startsWith(prefix));
  }

  /** Returns whether a transaction lost a conflict with another one, or lost its connection. */
  public static boolean isTransient(Throwable failure) {
    return Stream.of(TRANSACTION_ROLLBACK, CONNECTION_EXCEPTION, SERVER_SHUTDOWN)
        .anyMatch(prefix -> hasSqlState(failure, prefix));
  }

  /** Returns a bounded description that PostgreSQL can store. */
  public static String describe(Throwable failure) {
    StringBuilder text = new StringBuilder();
    try {
      causes(failure)
          .map(Throwable::toString)
          .forEach(cause -> {
            if (text.indexOf(cause) < 0) {
              text.append(text.isEmpty() ? "" : "; caused by ").append(cause);
            }
          });
    } catch (Throwable brokenMessage) {
      text.append(failure.getClass().getName());
    }
    return text.substring(0, Math.min(text.length(), MAX_LENGTH)).replace('\0', '?');
  }

  /**
   * Returns one line for {@code describe()}: the subject with its value, or with the failure that
   * prevented reading the value.
   */
  public static String orUnknown(String subject, Supplier<String> line) {
    try {
      return subject + ": " + line.get();
    } catch (RuntimeException e) {
      return subject + ": unknown, " + describe(e);
    }
  }
}

package io.ashlar.messaging.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.InvalidMessageException;
import java.time.Duration;

/** Checks of arguments, with messages that name the value and its range. */
public final class Checks {
  /** The maximum number of partitions that a bus creates for a topic. */
  public static final int MAX_PARTITIONS = 64;

  private static final int MAX_NAME_LENGTH = 249;
  private static final Duration MIN_TIME = Duration.ofMillis(1);
  private static final Duration MAX_TIME = Duration.ofDays(36_500);

  private Checks() {}

  /** Checks a name by Kafka's rule for topics. */
  public static String name(String what, String name) {
    if (!isName(requireNonNull(name, what))) {
      throw new IllegalArgumentException(
          what + "=\"" + name + "\", must be 1 to 249 letters, digits, '.', '_' or '-'");
    }
    return name;
  }

  /**
   * Returns whether a string is a valid name. This runs for each message, so it avoids a regular
   * expression, which took a tenth of the time of a send.
   */
  private static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c > 'z' || !(Character.isLetterOrDigit(c) || "._-".indexOf(c) >= 0)) {
        return false;
      }
    }
    return !name.isEmpty()
        && name.length() <= MAX_NAME_LENGTH
        && !name.equals(".")
        && !name.equals("..");
  }

  /** Checks an identifier that PostgreSQL can store and index. */
  public static String id(String what, String id) {
    if (requireNonNull(id, what).isEmpty()
        || id.length() > 500
        || id.indexOf(0) >= 0
        || !UTF_8.newEncoder().canEncode(id)) {
      throw new IllegalArgumentException(
          what + "=\"" + id + "\", must be 1 to 500 characters without NUL or unpaired surrogates");
    }
    return id;
  }

  public static int range(String what, int value, int min, int max) {
    return (int) range(what, (long) value, min, max);
  }

  public static long range(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          what + "=" + value + ", must be from " + min + " to " + max);
    }
    return value;
  }

  /** Checks that a duration is from 1 millisecond to 100 years. */
  public static Duration time(String what, Duration time) {
    if (requireNonNull(time, what).compareTo(MIN_TIME) < 0 || time.compareTo(MAX_TIME) > 0) {
      throw new IllegalArgumentException(what + "=" + time + ", must be from 1 ms to 100 years");
    }
    return time;
  }

  /** Rejects a message that is larger than its topic allows. */
  public static void size(String topic, long bytes, int maxBytes) {
    if (bytes > maxBytes) {
      throw new InvalidMessageException(
          "a message of "
              + bytes
              + " bytes exceeds the maximum of "
              + maxBytes
              + " for "
              + topic
              + ": store the content elsewhere and send a reference, or raise the limit",
          null);
    }
  }

  /** Throws an {@link IllegalStateException} if the owner is closed. */
  public static void open(boolean isClosed, Object owner) {
    if (isClosed) {
      throw new IllegalStateException(owner + " is closed");
    }
  }
}

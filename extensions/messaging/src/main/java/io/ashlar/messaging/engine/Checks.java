package io.ashlar.messaging.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.Serializer;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks of arguments, with messages that name the value and its range. */
public final class Checks {
  private static final int MAX_NAME_LENGTH = 249;
  private static final Duration MIN_TIME = Duration.ofMillis(1);
  private static final Duration MAX_TIME = Duration.ofDays(36_500);
  private static final Pattern FRACTION =
      Pattern.compile("(?<!\\d)\\d{1,99}+\\.\\d{1,99}(E[+-]?\\d{1,3})?");

  private Checks() {}

  /** Checks a name by Kafka's rule for topics, which also makes it a safe file name. */
  public static String name(String what, String name) {
    if (!isName(requireNonNull(name, what))) {
      throw new IllegalArgumentException(
          what + "=\"" + name + "\", must be 1 to 249 letters, digits, '.', '_' or '-'");
    }
    return name;
  }

  /** Runs for each message, where a regular expression took a tenth of the time of a send. */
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

  public static void open(boolean isClosed, Object owner) {
    if (isClosed) {
      throw new IllegalStateException(owner + " is closed");
    }
  }

  /** Rejects a value whose deserialized copy has lost data. */
  public static void complete(Serializer serializer, byte[] bytes, Object copy) {
    byte[] copied = serializer.serialize(copy);
    if (hasLostData(bytes, copied) && hasLostData(withDecimalNotation(bytes), copied)) {
      throw new InvalidMessageException(
          copy.getClass().getName()
              + " loses data when it is read, for example the fields of a subclass or the digits of a number",
          null);
    }
  }

  /** Unequal bytes prove nothing, because a set may come back in another order. */
  private static boolean hasLostData(byte[] bytes, byte[] copied) {
    return copied.length < bytes.length
        || (!Arrays.equals(copied, bytes) && !fractions(copied).containsAll(fractions(bytes)));
  }

  /** An untyped double such as 1.2345678E7 is read as a decimal, which is written as 12345678. */
  private static byte[] withDecimalNotation(byte[] document) {
    return FRACTION
        .matcher(new String(document, ISO_8859_1))
        .replaceAll(match -> new BigDecimal(match.group()).toString())
        .getBytes(ISO_8859_1);
  }

  /** A decimal that was rounded to a double can be longer than before, so its value is compared. */
  private static Set<BigDecimal> fractions(byte[] document) {
    return FRACTION
        .matcher(new String(document, UTF_8))
        .results()
        .map(match -> new BigDecimal(match.group()).stripTrailingZeros())
        .collect(Collectors.toSet());
  }
}

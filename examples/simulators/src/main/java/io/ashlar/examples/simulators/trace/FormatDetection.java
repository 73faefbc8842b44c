package io.ashlar.examples.simulators.trace;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Detects a trace's format from its first bytes. A wrong guess would give wrong numbers, so a
 * doubtful file is rejected.
 *
 * <p>If all bytes are printable, the file is text. Its first line that is not blank and does not
 * start with {@code *} determines the format: one number means LIRS, and {@code op 0x... n} means a
 * memory trace. Any table may have four numbers, so they mean ARC only in a file named {@code .arc}
 * or {@code .lis}. A binary file is in libCacheSim's format if all of its records are plausible.
 * Any other binary file could be anything, so it is read only if its name says that it is a trace.
 * It then consists of words, whose width is inferred from repeated keys. With 32-bit keys, the same
 * value occurs in both the upper and the lower half of 64-bit words. With 64-bit keys, whole words
 * repeat and no value occurs in both halves, or the upper halves are all equal or only sign
 * extensions. A file that fits neither pattern is rejected.
 */
final class FormatDetection {
  /** The number of bytes at the start of a file that detection examines. */
  static final int HEAD_BYTES = 1 << 16;

  private static final int ORACLE_BYTES = 24;
  private static final int MIN_ORACLE_RECORDS = 16;

  private static final Pattern ARC_NAME = Pattern.compile("(?i)\\.(arc|lis)$");
  private static final Pattern WORDS_NAME =
      Pattern.compile("(?i)(trace(?!\\.\\w+$|.*\\.(csv|tsv|txt)$)|\\.(trc|ints|longs)$)");

  private FormatDetection() {}

  /**
   * Returns the format of a file that begins with the first {@code length} bytes of {@code head}.
   */
  static Optional<TraceFormat> detect(String fileName, byte[] head, int length) {
    if (isText(head, length)) {
      return text(head, length)
          .filter(format -> !format.equals(TraceFormat.ARC) || ARC_NAME.matcher(fileName).find());
    }
    if (isOracleGeneral(ByteBuffer.wrap(head, 0, length).order(ByteOrder.LITTLE_ENDIAN))) {
      return Optional.of(TraceFormat.ORACLE_GENERAL);
    }
    return WORDS_NAME.matcher(fileName).find() && !isUtf16(head)
        ? binary(ByteBuffer.wrap(head, 0, length))
        : Optional.empty();
  }

  /** Returns whether a byte order mark precedes a character that is in ASCII. */
  private static boolean isUtf16(byte[] head) {
    return HexFormat.of()
        .formatHex(head, 0, Math.min(4, head.length))
        .matches("fffe[0-7].00|feff00[0-7].");
  }

  /**
   * Returns whether the bytes look like libCacheSim records. The position of the next request (at
   * offset 16) must be plausible in every record, and the object size (at offset 12) must be
   * positive in at least one.
   */
  private static boolean isOracleGeneral(ByteBuffer head) {
    boolean anySize = false;
    for (int at = 0; at + ORACLE_BYTES <= head.limit(); at += ORACLE_BYTES) {
      long next = head.getLong(at + 16);
      if (next < -1 || (next >= 1L << 40 && next != Long.MAX_VALUE)) {
        return false;
      }
      anySize |= head.getInt(at + 12) > 0;
    }
    return anySize && head.limit() >= MIN_ORACLE_RECORDS * ORACLE_BYTES;
  }

  private static boolean isText(byte[] head, int length) {
    for (int i = 0; i < length; i++) {
      boolean printable = head[i] >= ' ' || head[i] < -1; // UTF-8 never has 0xff
      if (!printable && head[i] != '\n' && head[i] != '\r' && head[i] != '\t') {
        return false;
      }
    }
    return true;
  }

  private static Optional<TraceFormat> text(byte[] head, int length) {
    return new String(head, 0, length, StandardCharsets.ISO_8859_1)
        .lines()
        .map(String::trim)
        .filter(line -> !line.isEmpty() && !line.startsWith("*"))
        .findFirst()
        .flatMap(FormatDetection::ofLine);
  }

  private static Optional<TraceFormat> ofLine(String line) {
    if (line.matches("-?[0-9]+")) {
      return Optional.of(TraceFormat.LIRS);
    }
    if (line.matches("[0-9]+(\\s+[0-9]+){3}")) {
      return Optional.of(TraceFormat.ARC);
    }
    return AddressText.LINE.matcher(line).matches()
        ? Optional.of(TraceFormat.ADDRESS)
        : Optional.empty();
  }

  private static Optional<TraceFormat> binary(ByteBuffer head) {
    Set<Integer> upper = new HashSet<>();
    Set<Integer> lower = new HashSet<>();
    Set<Long> words = new HashSet<>();
    int count = 0;
    for (; head.remaining() >= Long.BYTES; count++) {
      long word = head.getLong();
      words.add(word);
      upper.add((int) (word >>> Integer.SIZE));
      lower.add((int) word);
    }
    Set<Integer> inBothHalves = new HashSet<>(upper);
    inBothHalves.retainAll(lower);
    boolean signsOnly = upper.stream().allMatch(half -> half == 0 || half == -1);
    if ((upper.size() == 1 || signsOnly) && count > 1) {
      return Optional.of(TraceFormat.LONGS);
    }
    // The keys have 32 bits if at least a tenth of the upper halves also occur as lower halves.
    if (inBothHalves.size() * 10 >= upper.size() && count > 0) {
      return Optional.of(TraceFormat.INTS);
    }
    boolean hasRepeatedWords = words.size() < count;
    return hasRepeatedWords && inBothHalves.isEmpty()
        ? Optional.of(TraceFormat.LONGS)
        : Optional.empty();
  }
}

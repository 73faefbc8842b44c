package io.ashlar.examples.simulators.trace;

import java.util.Locale;
import java.util.Objects;

/** The format of a trace file, which is either text or binary. Immutable. */
public final class TraceFormat {
  /**
   * The format of the traces of the ARC paper (Megiddo and Modha, FAST 2003): {@code start count
   * ignored number}, where one line requests {@code count} consecutive blocks from {@code start}.
   */
  public static final TraceFormat ARC = new TraceFormat("arc", new ArcText());

  /**
   * The format of the traces of the LIRS paper (Jiang and Zhang, SIGMETRICS 2002): one block number
   * per line. A line that starts with {@code *} is skipped.
   */
  public static final TraceFormat LIRS = new TraceFormat("lirs", new LirsText());

  /** Memory traces: {@code op 0xaddress n}, of which the address is the key. */
  public static final TraceFormat ADDRESS = new TraceFormat("address", new AddressText());

  /** Big-endian 32-bit words, one per request. */
  public static final TraceFormat INTS = new TraceFormat("ints", BinaryWords.INTS);

  /** Big-endian 64-bit words, one per request. */
  public static final TraceFormat LONGS = new TraceFormat("longs", BinaryWords.LONGS);

  /**
   * The {@code oracleGeneral} records of libCacheSim: 24 bytes per request, little-endian, of which
   * bytes 4 to 11 are the key.
   */
  public static final TraceFormat ORACLE_GENERAL =
      new TraceFormat("oracle-general", new OracleRecords());

  private final String name;
  private final RequestReader reader;

  private TraceFormat(String name, RequestReader reader) {
    this.name = name;
    this.reader = reader;
  }

  /**
   * Returns the format of a table with one request per line, whose values are separated by commas,
   * semicolons or tabs. A key that is not an integer is replaced with its 64-bit hash. Empty rows
   * and lines that start with {@code #} and a space are skipped, and so are titles and a header,
   * which must have no digit unless the keys are integers. A value in quotes may contain
   * separators. A row without a key is rejected, and so is a final row of totals. This format needs
   * the optional dependency {@code de.siegmar:fastcsv}.
   *
   * @param column the column that contains the key, starting at 1
   * @return the format
   * @throws IllegalArgumentException if the column is less than 1
   */
  public static TraceFormat csv(int column) {
    if (column < 1) {
      throw new IllegalArgumentException("column=" + column + ", must be >= 1");
    }
    return new TraceFormat("csv:" + column, new CommaSeparatedText(column));
  }

  /**
   * Returns the format with the given name.
   *
   * @param name one of {@code arc}, {@code lirs}, {@code address}, {@code ints}, {@code longs},
   *     {@code oracle-general}, {@code csv} (the key is in the first column) and {@code csv:N}
   * @return the format
   * @throws IllegalArgumentException if no format has that name
   */
  public static TraceFormat named(String name) {
    String lowerCaseName = Objects.requireNonNull(name, "name").toLowerCase(Locale.ROOT);
    if (lowerCaseName.matches("csv(:[1-9][0-9]{0,3})?")) {
      return csv(lowerCaseName.length() == 3 ? 1 : Integer.parseInt(lowerCaseName.substring(4)));
    }
    for (TraceFormat format : new TraceFormat[] {ARC, LIRS, ADDRESS, INTS, LONGS, ORACLE_GENERAL}) {
      if (format.name.equals(lowerCaseName)) {
        return format;
      }
    }
    throw new IllegalArgumentException(
        "format=" + name + ", must be arc, lirs, address, ints, longs, oracle-general or csv:N");
  }

  RequestReader reader() {
    return reader;
  }

  /** Returns the format's name, which {@link #named} accepts. */
  @Override
  public String toString() {
    return name;
  }
}

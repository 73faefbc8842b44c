package io.ashlar.capacity.planner.expression;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The dimension of a quantity, as exponents.
 *
 * <p><em>Measures</em> are bytes ({@code B}), seconds ({@code s}) and currencies: adding two
 * quantities whose measures differ is an error. <em>Counts</em> are the things counted, such as
 * users or servers. They are kept as far as they are known and never cause an error, so that models
 * need not state them; they name a result's unit.
 */
public record Dimension(SortedMap<String, Integer> measures, SortedMap<String, Integer> counts) {
  public static final Dimension NONE = new Dimension(new TreeMap<>(), new TreeMap<>());
  public static final Dimension BYTES = measure("B");
  public static final Dimension TIME = measure("s");
  public static final Dimension RATE = NONE.over(TIME);
  public static final Dimension BANDWIDTH = BYTES.over(TIME);

  /** Kinds of work that a server's limit is stated in, whatever the kind of its load. */
  private static final Set<String> WORK =
      Set.of("request", "query", "read", "write", "transaction", "call");

  /**
   * Implemented explicitly, because bootstrapping a record's generated method takes longer than
   * reading a model.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Dimension dimension
        && measures.equals(dimension.measures)
        && counts.equals(dimension.counts);
  }

  @Override
  public int hashCode() {
    return 31 * measures.hashCode() + counts.hashCode();
  }

  public static Dimension measure(String symbol) {
    return new Dimension(new TreeMap<>(Map.of(symbol, 1)), new TreeMap<>());
  }

  public static Dimension count(String thing) {
    return new Dimension(new TreeMap<>(), new TreeMap<>(Map.of(thing, 1)));
  }

  public Dimension times(Dimension other) {
    return new Dimension(sum(measures, other.measures, 1), sum(counts, other.counts, 1));
  }

  /**
   * Returns the dimension of a quotient. A divisor that names no thing counts those of the
   * dividend: 900 requests/s over 100/s are 9, not 9 requests.
   */
  public Dimension over(Dimension other) {
    SortedMap<String, Integer> above = new TreeMap<>(counts);
    if (!isPlain()
        && sameMeasures(other)
        && other.counts.values().stream().allMatch(exponent -> exponent < 0)) {
      above.values().removeIf(exponent -> exponent > 0);
    }
    return new Dimension(sum(measures, other.measures, -1), sum(above, other.counts, -1));
  }

  public Dimension power(int exponent) {
    return exponent == 0 ? NONE : new Dimension(by(measures, exponent), by(counts, exponent));
  }

  public boolean sameMeasures(Dimension other) {
    return measures.equals(other.measures);
  }

  public boolean isPlain() {
    return measures.isEmpty();
  }

  /** {@return whether bytes are a part of it, as of a size, a bandwidth or a price for each GB} */
  public boolean hasBytes() {
    return measures.containsKey("B");
  }

  /** {@return whether seconds are a part of it, as of a time, a rate or a price per hour} */
  public boolean hasTime() {
    return measures.containsKey("s");
  }

  /** {@return whether it is an amount of money, not one per time or per size} */
  public boolean isAmount() {
    return sameMeasures(measure(currency()));
  }

  /** {@return the dimension of a sum: of what both terms count, if that is known} */
  public Dimension plus(Dimension other) {
    if (counts.equals(other.counts) || other.counts.isEmpty()) {
      return this;
    }
    if (counts.isEmpty()) {
      return other;
    }
    SortedMap<String, Integer> mine = asWork(counts);
    return new Dimension(measures, mine.equals(asWork(other.counts)) ? mine : new TreeMap<>());
  }

  /** {@return the currency, or an empty string if this is not money} */
  public String currency() {
    return measures.keySet().stream().filter(symbol -> symbol.length() == 3).findAny().orElse("");
  }

  /** {@return the one thing counted, such as {@code server}, or an empty string} */
  public String thing() {
    SortedMap<String, Integer> things = new TreeMap<>(counts);
    if (things.size() > 1) {
      things = asWork(things);
    }
    return things.size() == 1 && things.containsValue(1) ? things.firstKey() : "";
  }

  /** {@return the unit in which values of this dimension are kept, such as {@code B/s}} */
  public String baseUnit() {
    StringJoiner above = new StringJoiner("*");
    StringBuilder below = new StringBuilder();
    measures.forEach((symbol, exponent) -> {
      String power = Math.abs(exponent) == 1 ? symbol : symbol + "^" + Math.abs(exponent);
      if (exponent > 0) {
        above.add(power);
      } else {
        below.append('/').append(power);
      }
    });
    return (above.length() == 0 && below.length() > 0 ? "1" : above.toString()) + below;
  }

  /** {@return a name for messages, such as {@code "a size (B)"}} */
  public String describe() {
    if (isPlain()) {
      return "a plain number";
    }
    String name = "a quantity";
    if (sameMeasures(BYTES)) {
      name = "a size";
    } else if (sameMeasures(TIME)) {
      name = "a time";
    } else if (sameMeasures(RATE)) {
      name = "a rate";
    } else if (sameMeasures(BANDWIDTH)) {
      name = "a bandwidth";
    } else if (!currency().isEmpty()) {
      name = "an amount of money";
    }
    return name + " (" + baseUnit() + ")";
  }

  private static SortedMap<String, Integer> asWork(SortedMap<String, Integer> counts) {
    SortedMap<String, Integer> result = new TreeMap<>();
    counts.forEach(
        (thing, exponent) -> add(result, WORK.contains(thing) ? "request" : thing, exponent));
    return result;
  }

  private static SortedMap<String, Integer> sum(
      SortedMap<String, Integer> left, SortedMap<String, Integer> right, int sign) {
    SortedMap<String, Integer> result = new TreeMap<>(left);
    right.forEach((symbol, exponent) -> add(result, symbol, sign * exponent));
    return result;
  }

  private static void add(SortedMap<String, Integer> exponents, String symbol, int exponent) {
    int sum = exponents.getOrDefault(symbol, 0) + exponent;
    if (sum == 0) {
      exponents.remove(symbol);
    } else {
      exponents.put(symbol, sum);
    }
  }

  private static SortedMap<String, Integer> by(SortedMap<String, Integer> exponents, int factor) {
    SortedMap<String, Integer> result = new TreeMap<>(exponents);
    result.replaceAll((symbol, exponent) -> exponent * factor);
    return result;
  }
}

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

  /**
   * Counts that are interchangeable: a load in reads/s can be compared with a limit in requests/s.
   */
  private static final Set<String> REQUEST_KINDS =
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
   * Returns the dimension of a quotient. A divisor without a count is assumed to count the same
   * thing as the dividend: 900 requests/s divided by 100/s is 9, not 9 requests.
   */
  public Dimension over(Dimension other) {
    SortedMap<String, Integer> numerator = new TreeMap<>(counts);
    if (!isPlain()
        && sameMeasures(other)
        && other.counts.values().stream().allMatch(exponent -> exponent < 0)) {
      numerator.values().removeIf(exponent -> exponent > 0);
    }
    return new Dimension(sum(measures, other.measures, -1), sum(numerator, other.counts, -1));
  }

  public Dimension power(int exponent) {
    return exponent == 0
        ? NONE
        : new Dimension(scaled(measures, exponent), scaled(counts, exponent));
  }

  public boolean sameMeasures(Dimension other) {
    return measures.equals(other.measures);
  }

  /** {@return whether this dimension has no bytes, seconds or currency} */
  public boolean isPlain() {
    return measures.isEmpty();
  }

  /**
   * {@return whether this dimension involves bytes, as a size, a bandwidth or a price per GB does}
   */
  public boolean hasBytes() {
    return measures.containsKey("B");
  }

  /**
   * {@return whether this dimension involves seconds, as a time, a rate or a price per hour does}
   */
  public boolean hasTime() {
    return measures.containsKey("s");
  }

  /** {@return whether this is a plain amount of money, rather than a price per time or per size} */
  public boolean isAmount() {
    return sameMeasures(measure(currency()));
  }

  /** {@return the dimension of a sum, which keeps the counts only if the terms agree on them} */
  public Dimension plus(Dimension other) {
    if (counts.equals(other.counts) || other.counts.isEmpty()) {
      return this;
    }
    if (counts.isEmpty()) {
      return other;
    }
    SortedMap<String, Integer> ownCounts = withGenericRequests(counts);
    return new Dimension(
        measures,
        ownCounts.equals(withGenericRequests(other.counts)) ? ownCounts : new TreeMap<>());
  }

  /** {@return the currency, or an empty string if this is not money} */
  public String currency() {
    // Only ISO 4217 currency codes have three letters. The other measures are B and s.
    return measures.keySet().stream().filter(symbol -> symbol.length() == 3).findAny().orElse("");
  }

  /** {@return the one thing counted, such as {@code server}, or an empty string} */
  public String thing() {
    SortedMap<String, Integer> things = new TreeMap<>(counts);
    if (things.size() > 1) {
      things = withGenericRequests(things);
    }
    return things.size() == 1 && things.containsValue(1) ? things.firstKey() : "";
  }

  /** {@return the unit in which values of this dimension are kept, such as {@code B/s}} */
  public String baseUnit() {
    StringJoiner numerator = new StringJoiner("*");
    StringBuilder denominator = new StringBuilder();
    measures.forEach((symbol, exponent) -> {
      String power = Math.abs(exponent) == 1 ? symbol : symbol + "^" + Math.abs(exponent);
      if (exponent > 0) {
        numerator.add(power);
      } else {
        denominator.append('/').append(power);
      }
    });
    return (numerator.length() == 0 && denominator.length() > 0 ? "1" : numerator.toString())
        + denominator;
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

  private static SortedMap<String, Integer> withGenericRequests(SortedMap<String, Integer> counts) {
    SortedMap<String, Integer> result = new TreeMap<>();
    counts.forEach((thing, exponent) ->
        add(result, REQUEST_KINDS.contains(thing) ? "request" : thing, exponent));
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

  private static SortedMap<String, Integer> scaled(
      SortedMap<String, Integer> exponents, int factor) {
    SortedMap<String, Integer> result = new TreeMap<>(exponents);
    result.replaceAll((symbol, exponent) -> exponent * factor);
    return result;
  }
}

package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Unit.Prefixes;
import io.ashlar.capacity.planner.text.Numeral;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The units that a model may use: the built-in ones, and the things that it counts. */
public final class Units {
  private static final Map<String, Unit> BUILT_IN = new HashMap<>();
  private static final Pattern PER = Pattern.compile("\\h*+/\\h*+|(?:^|\\h++)per\\h++");

  /** The length of an average month in seconds: a twelfth of 365 days. */
  public static final double MONTH_OF_YEAR = 365 * 86_400 / 12.0;

  private static final List<String> COUNTABLE_THINGS =
      List.of(
          "user",
          "request",
          "query",
          "read",
          "write",
          "transaction",
          "call",
          "message",
          "event",
          "post",
          "image",
          "photo",
          "video",
          "file",
          "object",
          "item",
          "order",
          "product",
          "like",
          "comment",
          "follow",
          "search",
          "view",
          "visit",
          "session",
          "connection",
          "copy",
          "page",
          "row",
          "record",
          "key",
          "job",
          "task",
          "customer",
          "client",
          "device",
          "person",
          "core",
          "thread",
          "zone",
          "region",
          "server",
          "node",
          "replica",
          "primary",
          "shard",
          "machine",
          "instance",
          "host",
          "worker",
          "broker",
          "disk",
          "op",
          "operation",
          "invocation",
          "token",
          "packet",
          "partition",
          "pod",
          "container",
          "GPU",
          "CPU",
          "vCPU");

  static {
    String[] prefixes = {"k", "M", "G", "T", "P", "E"};
    add(new Unit("B", 1, Dimension.BYTES, Prefixes.NONE), "byte", "bytes");
    add(new Unit("bit", 1 / 8.0, Dimension.BYTES, Prefixes.NONE), "bits");
    add(new Unit("bps", 1 / 8.0, Dimension.BANDWIDTH, Prefixes.NONE));
    double decimal = 1;
    double binary = 1;
    for (String prefix : prefixes) {
      decimal *= 1000;
      binary *= 1024;
      add(new Unit(prefix + "B", decimal, Dimension.BYTES, Prefixes.DECIMAL));
      add(new Unit(prefix + "bit", decimal / 8, Dimension.BYTES, Prefixes.NONE));
      add(new Unit(prefix + "bps", decimal / 8, Dimension.BANDWIDTH, Prefixes.NONE));
      String upper = prefix.toUpperCase(Locale.ROOT);
      add(new Unit(upper + "iB", binary, Dimension.BYTES, Prefixes.BINARY), upper + "i");
      add(new Unit(upper + "Bps", decimal, Dimension.BANDWIDTH, Prefixes.DECIMAL));
    }
    List<String> words = List.of("kilo", "mega", "giga", "tera", "peta");
    for (int i = 0; i < words.size(); i++) {
      double bytes = Math.pow(1_000, i + 1);
      String word = words.get(i);
      add(new Unit(word + "byte", bytes, Dimension.BYTES, Prefixes.DECIMAL), word + "bytes");
      add(new Unit(word + "bit", bytes / 8, Dimension.BYTES, Prefixes.NONE), word + "bits");
    }
    add(new Unit("KB", 1000, Dimension.BYTES, Prefixes.DECIMAL));
    add(new Unit("Kbit", 125, Dimension.BYTES, Prefixes.NONE));
    add(new Unit("Kbps", 125, Dimension.BANDWIDTH, Prefixes.NONE));
    addTimeUnit("ns", 1e-9);
    // The micro sign and the Greek letter look the same.
    addTimeUnit("us", 1e-6, "\u00b5s", "\u03bcs");
    addTimeUnit("ms", 1e-3, "millisecond", "milliseconds");
    addTimeUnit("s", 1, "sec", "secs", "second", "seconds");
    addTimeUnit("min", 60, "mins", "minute", "minutes");
    addTimeUnit("h", 3_600, "hr", "hrs", "hour", "hours");
    addTimeUnit("day", 86_400, "d", "days");
    addTimeUnit("week", 7 * 86_400, "weeks");
    addTimeUnit("year", 365 * 86_400, "yr", "years");
    add(new Unit("x", 1, Dimension.NONE, Prefixes.NONE));
    add(new Unit("req", 1, Dimension.count("request"), Prefixes.NONE), "reqs");
    add(new Unit("msg", 1, Dimension.count("message"), Prefixes.NONE), "msgs");
    add(new Unit("vcpu", 1, Dimension.count("vCPU"), Prefixes.NONE), "vcpus");
    add(new Unit("IOPS", 1, Dimension.count("op").over(Dimension.TIME), Prefixes.NONE), "iops");
    add(new Unit("%", 0.01, Dimension.NONE, Prefixes.NONE), "percent");
    add(new Unit("qps", 1, Dimension.count("query").over(Dimension.TIME), Prefixes.NONE), "QPS");
    add(new Unit("rps", 1, Dimension.count("request").over(Dimension.TIME), Prefixes.NONE), "RPS");
    add(
        new Unit("tps", 1, Dimension.count("transaction").over(Dimension.TIME), Prefixes.NONE),
        "TPS");
  }

  private final Map<String, Unit> units = new HashMap<>(BUILT_IN);
  private final double monthSeconds;

  /**
   * Creates the units of a model.
   *
   * @param counted further things that it counts, in singular or plural
   * @param monthSeconds seconds of a month, or 0 if the model does not state them
   */
  public Units(Collection<String> counted, double monthSeconds) {
    this.monthSeconds = monthSeconds;
    for (String thing : COUNTABLE_THINGS) {
      addCountUnit(thing);
    }
    for (String thing : counted) {
      addCountUnit(singular(thing));
    }
  }

  /**
   * Reads the length of a month.
   *
   * @param text a time of 28 to 31 days, such as {@code 730 h}
   * @return hours
   * @throws ExpressionException if it is not such a time
   */
  public static double hoursOfMonth(String text) {
    Literal time = ExpressionParser.literal(text, new Units(List.of(), 0));
    if (time.unit().dimension().equals(Dimension.TIME)
        && time.value() >= 28 * 86_400
        && time.value() <= 31 * 86_400) {
      return time.value() / 3_600;
    }
    throw new ExpressionException("month is '" + text + "', must be 28 to 31 days, such as 730 h");
  }

  public static String plural(String thing) {
    if (thing.equals("person")) {
      return "people";
    }
    if (thing.endsWith("y") && !thing.endsWith("ey")) {
      return thing.substring(0, thing.length() - 1) + "ies";
    }
    return thing
        + (thing.endsWith("s") || thing.endsWith("x") || thing.endsWith("ch") ? "es" : "s");
  }

  /** {@return seconds of a month, or 0 if the model does not state them} */
  public double month() {
    return monthSeconds;
  }

  /** {@return the seconds of one step of a forecast: the model's month, or a twelfth of a year} */
  public double step() {
    return monthSeconds > 0 ? monthSeconds : MONTH_OF_YEAR;
  }

  /**
   * {@return the seconds of one month of a period that is stated in the given unit} A year has
   * twelve months, however long the model's month is.
   */
  public double monthIn(Unit period) {
    return period.factor() == 12 * MONTH_OF_YEAR ? MONTH_OF_YEAR : step();
  }

  /** {@return whether a word is a unit, or the name of a month or a currency} */
  public boolean isUnit(String word) {
    return units.containsKey(word) || isMonth(word) || currency(word) != null;
  }

  /**
   * A part of a unit between slashes, such as {@code million calls} or {@code GB-seconds}.
   *
   * @param count the number in front of the words, or 1
   * @param unit the words alone
   */
  public record Term(BigDecimal count, Unit unit) {
    double factor() {
      return count.doubleValue() * unit.factor();
    }
  }

  /**
   * Reads the rest of a text after its number: nothing, or a unit.
   *
   * @throws ExpressionException if it is neither
   */
  public Unit after(String rest) {
    if (rest.isBlank()) {
      return Unit.NONE;
    }
    String text = rest.strip();
    if (!text.matches("(?s)[\\p{L}%/].*") || Numeral.multiplierAt(text, 0) != null) {
      throw new ExpressionException("unexpected '" + text + "'" + ExpressionParser.hint(text));
    }
    return parse(text);
  }

  /**
   * Reads a unit such as {@code requests/s/server}, {@code M users}, {@code /s} or {@code USD per
   * 1,000 requests}.
   *
   * @throws ExpressionException if a part of it is not a unit
   */
  public Unit parse(String text) {
    List<Term> terms = terms(text);
    double factor = terms.get(0).factor();
    Dimension dimension = terms.get(0).unit().dimension();
    Prefixes prefixes = terms.get(0).unit().prefixes();
    for (Term below : terms.subList(1, terms.size())) {
      factor /= below.factor();
      dimension = dimension.over(below.unit().dimension());
      prefixes = prefixes == Prefixes.NONE ? below.unit().prefixes() : prefixes;
    }
    if (!(factor > 0 && factor < Double.POSITIVE_INFINITY)) {
      throw new ExpressionException("the unit '" + text + "' is zero or infinite");
    }
    return new Unit(text.strip().replaceFirst("^1/", "/"), factor, dimension, prefixes);
  }

  /** {@return the numerator of a unit, followed by its denominators} */
  public List<Term> terms(String text) {
    String[] parts = PER.split(text.strip(), -1);
    List<Term> terms = new ArrayList<>();
    for (String part : parts) {
      boolean isRate = terms.isEmpty() && part.isEmpty() && parts.length > 1;
      terms.add(isRate ? new Term(BigDecimal.ONE, Unit.NONE) : term(part));
    }
    return terms;
  }

  private Term term(String text) {
    Numeral count = Numeral.at(text, 0);
    count = count == null ? Numeral.multiplierAt(text, 0) : count;
    String words = count == null ? text : text.substring(count.end()).strip();
    Unit product = Unit.NONE;
    if (count == null || !words.isEmpty()) {
      for (String word : words.split("-", -1)) {
        Unit next = parseWord(word);
        product =
            new Unit(
                words,
                product.factor() * next.factor(),
                product.dimension().times(next.dimension()),
                product.prefixes() == Prefixes.NONE ? next.prefixes() : product.prefixes());
      }
    }
    if (count != null && count.value().signum() == 0) {
      throw new ExpressionException("division by zero in the unit '" + text + "'");
    }
    return new Term(count == null ? BigDecimal.ONE : count.value(), product);
  }

  private Unit parseWord(String word) {
    Unit known = units.get(word);
    if (known != null) {
      return known;
    }
    if (isMonth(word)) {
      if (monthSeconds == 0) {
        throw new ExpressionException(
            "a month has no fixed length: state it at the top of the file, as `month: 730 h` (a"
                + " year's twelfth), `month: 30 days` (720 h) or `month: 31 days` (744 h)");
      }
      return new Unit(word, monthSeconds, Dimension.TIME, Prefixes.NONE);
    }
    Currency currency = currency(word);
    if (currency != null) {
      return new Unit(word, 1, Dimension.measure(word), Prefixes.NONE);
    }
    throw new ExpressionException("unknown unit '" + word + "'" + hint(word));
  }

  private String hint(String word) {
    if (word.matches("[kKmMgGtTpP]b")) {
      String prefix = word.substring(0, 1).toUpperCase(Locale.ROOT).replace("K", "k");
      return ": write " + prefix + "B for bytes or " + prefix + "bit for bits";
    }
    if (word.equals("m")) {
      return ": write min for minutes, M for millions, or 0.5 vCPU for 500m";
    }
    List<String> similarUnits = new ArrayList<>();
    for (String unit : units.keySet()) {
      boolean isTypo = word.length() > 2 && SpellingSuggester.distance(unit, word) == 1;
      if (isTypo || unit.equalsIgnoreCase(word)) {
        similarUnits.add(unit);
      }
    }
    if (!similarUnits.isEmpty()) {
      similarUnits.sort(null);
      return "; did you mean " + String.join(" or ", similarUnits) + "?";
    }
    return word.matches("[a-z]{3,}")
        ? "; if it is something that you count, add `counts: [" + word + "]` at the top"
        : "";
  }

  private void addCountUnit(String thing) {
    Unit unit = new Unit(thing, 1, Dimension.count(thing), Prefixes.NONE);
    units.putIfAbsent(thing, unit);
    units.putIfAbsent(plural(thing), unit);
  }

  private static String singular(String word) {
    if (word.endsWith("ies")) {
      return word.substring(0, word.length() - 3) + "y";
    }
    return word.endsWith("s") && !word.endsWith("ss") ? word.substring(0, word.length() - 1) : word;
  }

  private static boolean isMonth(String word) {
    return word.equals("month") || word.equals("months") || word.equals("mo");
  }

  private static @Nullable Currency currency(String word) {
    if (!word.matches("[A-Z]{3}")) {
      return null;
    }
    try {
      return Currency.getInstance(word);
    } catch (IllegalArgumentException noCurrency) {
      return null;
    }
  }

  private static void addTimeUnit(String name, double seconds, String... aliases) {
    add(new Unit(name, seconds, Dimension.TIME, Prefixes.NONE), aliases);
  }

  private static void add(Unit unit, String... aliases) {
    Set<String> names = new HashSet<>(List.of(aliases));
    names.add(unit.text());
    names.forEach(name -> BUILT_IN.put(name, unit));
  }
}

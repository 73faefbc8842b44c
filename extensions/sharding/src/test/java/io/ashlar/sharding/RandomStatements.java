package io.ashlar.sharding;

import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.Twins.Elements;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws statements of the grammar for the table of {@link Twins}, and counts what it draws. */
final class RandomStatements {
  /** How much of a result SQL defines. */
  enum Defined {
    SEQUENCE,
    MULTISET,
    COUNT
  }

  record Drawn(String sql, List<Object> parameters, Defined defined) {}

  private record Column(String name, String type, List<?> values) {}

  private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");
  private static final List<String> TEXTS =
      List.of("", "a", "B", "ä", "Z", "_x", "it's", "a\\b", "NULL", "{?}", " a", "\"q\",");

  final Map<String, Integer> counts = new TreeMap<>();

  private final Random random;
  private final List<Column> columns;
  private final Column key;
  private final List<Object> parameters = new ArrayList<>();
  private int rows;

  RandomStatements(Twins.Layout layout, long seed) {
    random = new Random(seed);
    String keyType = layout.keyType.matches(".*int") ? "int8" : layout.keyType.replace("(60)", "");
    key = new Column("owner", keyType, IntStream.range(-10, 20).mapToObj(layout::key).toList());
    LocalDateTime time = LocalDateTime.of(2026, 10, 25, 2, 30, 0, 123_456_000);
    columns =
        List.of(
            key,
            new Column("flag", "bool", List.of(true, false)),
            new Column("tiny", "int8", List.of(-3, 0, 32_767)),
            new Column("small", "int8", List.of(-7, 1, 2, 10, Integer.MAX_VALUE)),
            new Column("big", "int8", List.of(Long.MIN_VALUE, 5L, 9L, Long.MAX_VALUE)),
            new Column("price", "numeric", decimals("-0.01", "9.99", "10.00", "100.50")),
            new Column("ratio", "numeric", decimals("1E-20", "0.5", "3", "1234567890123.456")),
            new Column("note", "text", TEXTS),
            new Column("\"Word\"", "text", TEXTS),
            new Column("token", "uuid", List.of(new UUID(-1, 0), new UUID(1, 2), new UUID(1, -2))),
            new Column("day", "date", List.of(time.toLocalDate(), LocalDate.of(999, 1, 2))),
            new Column("local", "timestamp", List.of(time, time.minusYears(200))),
            new Column(
                "moment",
                "timestamptz",
                List.of(time.atOffset(ZoneOffset.UTC), time.atOffset(ZoneOffset.ofHours(2)))),
            new Column("bytes", "bytea", List.of(new byte[0], new byte[] {0, -1}, new byte[] {92})),
            new Column(
                "doc", "jsonb", List.of("{}", "null", "{\"a\": 1}", "{\"a\": 1, \"b\": []}")),
            new Column(
                "tags",
                "_text",
                Stream.of(List.of(), List.of("a"), List.of("a", "NULL"), TEXTS)
                    .map(tags -> new Elements("text", tags))
                    .toList()));
  }

  /** Returns the names under which everything that can be drawn is counted. */
  static List<String> features() {
    return List.of(
        ("=,<>,<,<=,>,>=,@>,ANY,LIKE,NOT LIKE,IS NULL,IS NOT NULL,boolean,NOT boolean,count(*),count,"
                + "sum,min,max,avg,GROUP BY,GROUP BY with LIMIT,ASC,DESC,LIMIT,LIMIT without ORDER BY,"
                + "no order,integer literal,text literal,parameter,null parameter,key test,INSERT")
            .split(","));
  }

  Drawn insert() {
    parameters.clear();
    count("INSERT");
    StringJoiner names = new StringJoiner(", ", "(id, ", ")");
    // Sometimes the id is repeated, so that a duplicate key must fail in both.
    StringJoiner values = new StringJoiner(", ", "(" + (chance(8) ? 0 : ++rows) + ", ", ")");
    for (Column column : columns) {
      if (column.equals(key) || !chance(4)) {
        names.add(column.name());
        values.add(value(column, pick(column.values())));
      }
    }
    return drawn("INSERT INTO item " + names + " VALUES " + values, Defined.COUNT);
  }

  Drawn select() {
    parameters.clear();
    boolean isAggregated = random.nextBoolean();
    List<String> groups = isAggregated ? names(random.nextInt(3)) : List.of();
    List<String> items = new ArrayList<>(isAggregated ? groups : names(1 + random.nextInt(4)));
    items.removeIf(item -> isAggregated && chance(4));
    while (items.isEmpty() || (isAggregated && !chance(3))) {
      items.add(aggregate());
    }
    Collections.shuffle(items, random);
    String sql = pick(List.of("SELECT ", "select\n")) + String.join(", ", items) + " FROM Item";
    for (int i = 0, tests = random.nextInt(3); i < tests; i++) {
      sql += (i == 0 ? " WHERE " : " and ") + test();
    }
    if (!groups.isEmpty()) {
      sql += " " + count("GROUP BY") + " " + String.join(", ", groups);
    }

    // The order is total, so that ties cannot hide a difference or cause one.
    List<String> order = new ArrayList<>(isAggregated ? groups : names(random.nextInt(3)));
    Collections.shuffle(order, random);
    if (!isAggregated) {
      order.addAll(List.of("id", "owner"));
    }
    boolean isOrdered = !order.isEmpty() && !chance(4);
    if (isOrdered) {
      sql +=
          order.stream()
              .map(name -> chance(3) ? name : name + " " + count(pick(List.of("ASC", "DESC"))))
              .collect(joining(", ", " ORDER BY ", ""));
    }
    Defined defined = isOrdered || order.isEmpty() ? Defined.SEQUENCE : Defined.MULTISET;
    if (random.nextBoolean()) {
      sql += " " + count("LIMIT") + " " + operand(columns.get(3), pick(List.of(0, 1, 2, 5, 30)));
      count(groups.isEmpty() ? "LIMIT" : "GROUP BY with LIMIT");
      defined = defined == Defined.MULTISET ? Defined.COUNT : defined;
    }
    if (defined != Defined.SEQUENCE) {
      count(defined == Defined.COUNT ? "LIMIT without ORDER BY" : "no order");
    }
    return drawn(sql, defined);
  }

  /** Mostly fits the function to the column. Otherwise, both databases must fail alike. */
  private String aggregate() {
    String function = count(pick(List.of("count(*)", "count", "sum", "min", "max", "avg")));
    boolean needsNumber = function.matches("sum|avg") && !chance(20);
    Column column = pick(needsNumber ? columns.subList(2, 7) : columns);
    return function.endsWith(")") ? function : function + "(" + column.name() + ")";
  }

  private enum ConditionKind {
    NULL_TEST,
    FLAG,
    LIKE,
    CONTAINMENT,
    @Weight(2)
    ANY,
    EQUALITY,
    @Weight(2)
    COMPARISON
  }

  private String test() {
    Column column = chance(3) ? key : pick(columns);
    if (column.equals(key)) {
      count("key test");
    }
    String name = column.name();
    return switch (Choices.sample(random, ConditionKind.class)) {
      case NULL_TEST -> name + " " + count(pick(List.of("IS NULL", "IS NOT NULL")));
      case FLAG -> count(pick(List.of("boolean", "NOT boolean"))).replace("boolean", "flag");
      case LIKE -> {
        Column text = columns.get(7 + random.nextInt(2));
        String operator = count(pick(List.of("LIKE", "NOT LIKE")));
        yield text.name() + " " + operator + " " + operand(text, pick(List.of("%a%", "_", "\\_%")));
      }
      case CONTAINMENT -> {
        Column container = columns.get(14 + random.nextInt(2));
        yield container.name() + count("@>") + operand(container, pick(container.values()));
      }
      case ANY -> any(column.type().matches("_text|bytea") ? key : column);
      case EQUALITY -> name + " " + count("=") + " " + operand(column, pick(column.values()));
      case COMPARISON ->
          name + " " + count(pick(COMPARISONS)) + " " + operand(column, pick(column.values()));
    };
  }

  private String any(Column column) {
    List<Object> values = new ArrayList<>();
    while (!chance(4)) {
      values.add(chance(10) ? null : pick(column.values()));
    }
    parameters.add(new Elements(column.type(), values));
    return column.name() + " = " + count("ANY") + "(?)";
  }

  private String operand(Column column, Object value) {
    return value(column, chance(15) ? null : value);
  }

  private String value(Column column, Object value) {
    boolean asLiteral = random.nextBoolean() || column.type().equals("jsonb");
    if (asLiteral && (value instanceof Integer || value instanceof Long)) {
      count("integer literal");
      return value.toString();
    } else if (asLiteral && (value instanceof String || value instanceof UUID)) {
      count("text literal");
      return "'" + value.toString().replace("'", "''") + "'";
    }
    count(value == null ? "null parameter" : "parameter");
    parameters.add(value);
    return "?";
  }

  private List<String> names(int count) {
    return Stream.generate(() -> pick(columns).name()).limit(count).toList();
  }

  private Drawn drawn(String sql, Defined defined) {
    return new Drawn(sql, new ArrayList<>(parameters), defined);
  }

  String count(String feature) {
    counts.merge(feature, 1, Integer::sum);
    return feature;
  }

  boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<BigDecimal> decimals(String... values) {
    return Stream.of(values).map(BigDecimal::new).toList();
  }
}

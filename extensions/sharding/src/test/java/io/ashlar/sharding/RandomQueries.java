package io.ashlar.sharding;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random queries whose result is determined, including some that cannot run across shards. */
final class RandomQueries {
  private final RandomGenerator random;
  private final List<Object> parameters = new ArrayList<>();
  private boolean items;
  private boolean statuses;

  RandomQueries(RandomGenerator random) {
    this.random = random;
  }

  Object[] parameters() {
    return parameters.toArray();
  }

  /** The parts are drawn in the order of the text, as the parameters are. */
  String next() {
    parameters.clear();
    items = chance(4);
    statuses = chance(6);
    return chance(2) ? grouped() : plain();
  }

  private String plain() {
    boolean distinct = chance(5);
    int width = 1 + random.nextInt(3);
    String query =
        "select " + (distinct ? "distinct " : "") + list(width, this::scalar) + from() + where();
    if (chance(4)) {
      return query;
    }
    String first = distinct || chance(2) ? "" : scalar() + direction() + ", ";
    return query + " order by " + first + positions(width) + page();
  }

  private String grouped() {
    List<String> keys = Stream.generate(this::scalar).limit(random.nextInt(3)).toList();
    int aggregates = 1 + random.nextInt(2);
    StringJoiner output = new StringJoiner(", ");
    StringJoiner groups = new StringJoiner(", ", " group by ", "").setEmptyValue("");
    for (int i = 0; i < keys.size(); i++) {
      output.add(keys.get(i) + " as k" + i);
      groups.add(any(keys.get(i), "k" + i, String.valueOf(i + 1)));
    }
    output.add(list(aggregates, this::aggregate));
    String query = "select " + (chance(10) ? "distinct " : "") + output + from() + where() + groups;
    if (chance(4)) {
      query += " having " + any("count(*)", "sum(o.amount)", "avg(o.user_id)") + " > " + number(12);
    }
    if (chance(4)) {
      return query;
    }
    String first =
        query.startsWith("select distinct") || chance(2) ? "" : aggregate() + direction() + ", ";
    return query + " order by " + first + positions(keys.size() + aggregates) + page();
  }

  private String from() {
    String from = " from t_order o";
    if (items) {
      from +=
          any(" join", " join", " left join", " left join", chance(3) ? " right join" : " join")
              + " t_item i on "
              + any(
                  "i.order_id = o.id",
                  "o.id = i.order_id and i.line = 1",
                  "i.order_id = o.id and o.id = 7",
                  chance(3) ? "i.order_id = o.user_id" : "o.id = order_id");
    }
    return statuses ? from + any(" join", " left join") + " t_status s on s.code = o.status" : from;
  }

  private String where() {
    return chance(3) ? "" : " where " + condition(2);
  }

  private String condition(int depth) {
    return switch (random.nextInt(depth > 0 ? 15 : 10)) {
      case 0 -> "o.id = " + number(130);
      case 1 -> "o.id in (" + list(1 + random.nextInt(3), () -> number(130)) + ")";
      case 2 -> "o.amount " + any("<", ">=", "<>") + " " + number(20);
      case 3 -> any("o.note", "o.amount") + any(" is null", " is not null");
      case 4 ->
          "o.status "
              + any("=", "<", ">")
              + " '"
              + any(Twins.STATUSES.toArray(String[]::new))
              + "'";
      case 5 -> "o.user_id between " + number(10) + " and " + number(40);
      case 6 -> items ? "i.order_id = " + number(130) : "o.note like '%b'";
      case 7 -> any("o.id + 0", "abs(o.id)", "o.user_id") + " = " + number(40);
      case 8 ->
          any("", "not ")
              + "exists (select 1 from t_item x where x.order_id = o.id and x.quantity > "
              + number(3)
              + ")";
      case 9 ->
          chance(3)
              ? "o.user_id in (select order_id from t_item)"
              : "o.status in (select code from t_status)";
      case 10, 11 -> condition(depth - 1) + " and " + condition(depth - 1);
      case 12 -> condition(depth - 1) + " or " + condition(depth - 1);
      case 13 -> "(" + condition(depth - 1) + " or " + condition(depth - 1) + ")";
      default -> "not (" + condition(depth - 1) + ")";
    };
  }

  private String scalar() {
    if (items && chance(3)) {
      return any("i.quantity", "i.code", "i.line", "i.order_id");
    }
    if (statuses && chance(3)) {
      return any("s.weight", "s.code");
    }
    return any(
        "o.id",
        "o.user_id",
        "o.amount",
        "o.status",
        "o.status",
        "o.note",
        "o.at",
        "upper(o.status)",
        "o.user_id % 3",
        "coalesce(o.note, 'ö')",
        "o.amount * 2",
        "o.at::date",
        "o.amount > 9",
        "case when o.amount > 5 then o.note else 'x' end");
  }

  private String aggregate() {
    String number =
        items && chance(3) ? "i.quantity" : any("o.amount", "o.user_id", "o.id", "o.amount / 3");
    String distinct = chance(5) ? "distinct " : "";
    String call =
        switch (random.nextInt(8)) {
          case 0 -> "count(*)";
          case 1 -> "count(" + distinct + scalar() + ")";
          case 2, 3 -> any("sum(", "avg(") + distinct + number + ")";
          case 4 ->
              any("min(", "max(")
                  + any(number, "o.status", "o.note", "o.at", items ? "i.code" : "o.id")
                  + ")";
          case 5 -> any("bool_and(", "bool_or(") + number + " > 3)";
          case 6 -> chance(4) ? "stddev(" + number + ")" : "avg(" + number + ")";
          default -> "";
        };
    if (call.isEmpty()) {
      return any(
          "sum(o.user_id) / nullif(count(o.amount), 0)",
          "round(avg(o.amount), 1)",
          "max(o.at) - min(o.at)",
          "coalesce(sum(o.amount), 0) + count(*)");
    }
    return chance(8)
        ? call + " filter (where " + any("o.amount > 7", "o.note is null") + ")"
        : call;
  }

  private String positions(int width) {
    return IntStream.rangeClosed(1, width).mapToObj(i -> i + direction()).collect(joining(", "));
  }

  private String direction() {
    return any("", "", " desc", " nulls first", " desc nulls last");
  }

  private String page() {
    return switch (random.nextInt(5)) {
      case 0 -> "";
      case 1 -> " limit " + number(12) + " offset " + number(30);
      case 2 -> " offset " + number(9) + " rows fetch first " + number(9) + " rows only";
      default -> " limit " + number(20);
    };
  }

  private String number(int bound) {
    int value = random.nextInt(bound);
    if (chance(2)) {
      return String.valueOf(value);
    }
    parameters.add(value);
    return "?";
  }

  private static String list(int size, Supplier<String> element) {
    return Stream.generate(element).limit(size).collect(joining(", "));
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }
}

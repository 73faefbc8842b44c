package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;
import io.ashlar.capacity.planner.plan.Warnings;
import java.util.Arrays;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Writes a model as JSON, for other programs. {@code docs/guide.md} describes the fields. */
public final class JsonReport {
  private static final int SCHEMA_VERSION = 1;

  private JsonReport() {}

  public static String write(Plan plan) {
    StringJoiner values = new StringJoiner(",\n    ", "[\n    ", "\n  ]");
    plan.values().values().forEach(value -> values.add(value(plan, value)));
    StringJoiner warnings = new StringJoiner(",\n    ", "[\n    ", "\n  ]").setEmptyValue("[]");
    Warnings.of(plan).forEach(warning -> warnings.add(quote(warning)));
    return "{\n  \"schemaVersion\": "
        + SCHEMA_VERSION
        + ",\n  \"model\": "
        + quote(plan.heading().title())
        + ",\n  \"file\": "
        + quote(plan.heading().file())
        + ",\n  \"values\": "
        + values
        + ",\n  \"trials\": "
        + plan.sampling().trials()
        + ",\n  \"seed\": "
        + plan.sampling().seed()
        + ",\n  \"limits\": "
        + limits(plan)
        + ",\n  \"warnings\": "
        + warnings
        + "\n}\n";
  }

  private static String limits(Plan plan) {
    StringJoiner limits = new StringJoiner(",\n    ", "[\n    ", "\n  ]").setEmptyValue("[]");
    plan.heading()
        .timeline()
        .limits()
        .forEach((name, limit) ->
            limits.add(
                "{\"name\": %s, \"limit\": %s, \"probabilityByMonth\": %s}"
                    .formatted(
                        quote(name),
                        quote(limit),
                        numbers(Arrays.stream(plan.simulation().reached(name))))));
    return limits.toString();
  }

  private static String numbers(DoubleStream values) {
    return values.mapToObj(JsonReport::number).collect(Collectors.joining(", ", "[", "]"));
  }

  private static String value(Plan plan, Value value) {
    StringJoiner fields = new StringJoiner(", ", "{", "}");
    fields.add("\"name\": " + quote(value.entry().name()));
    fields.add("\"kind\": " + quote(value.entry().isInput() ? "input" : "result"));
    fields.add("\"group\": " + quote(value.entry().group()));
    fields.add("\"value\": " + number(value.shown().number()));
    fields.add("\"unit\": " + quote(value.shown().unit()));
    fields.add("\"baseValue\": " + number(value.quantity().value()));
    fields.add("\"baseUnit\": " + quote(value.quantity().dimension().baseUnit()));
    fields.add("\"text\": " + quote(value.shown().text()));
    String name = value.entry().name();
    double unit = value.shown().factor();
    if (plan.isUncertain(name)) {
      SampleSummary spread = RangeFormatter.spread(plan, value);
      fields.add("\"p5\": " + number(spread.low() / unit));
      fields.add("\"median\": " + number(spread.median() / unit));
      fields.add("\"p95\": " + number(spread.high() / unit));
      fields.add("\"mean\": " + number(spread.mean() / unit));
      if (!(spread.low() <= spread.mean() && spread.mean() <= spread.high())
          && spread.low() < spread.high()) {
        fields.add(
            "\"warning\": \"extreme trials dominate the mean; write shares in % to cap them\"");
      }
    }
    if (plan.isGrowing(name)) {
      fields.add(
          "\"months\": "
              + numbers(
                  IntStream.range(0, plan.months())
                      .mapToDouble(i -> plan.inMonth(name, i) / unit)));
    }
    if (!value.entry().isInput()) {
      fields.add("\"formula\": " + quote(value.entry().formulaText()));
    }
    if (!value.entry().note().isEmpty()) {
      fields.add("\"note\": " + quote(value.entry().note()));
    }
    if (!value.entry().source().isEmpty()) {
      fields.add("\"source\": " + quote(value.entry().source()));
    }
    fields.add("\"line\": " + value.entry().line());
    return fields.toString();
  }

  /**
   * {@return a number in JSON syntax; {@code null} if it is not finite, such as an unbounded
   * interval}
   */
  private static String number(double value) {
    if (!Double.isFinite(value)) {
      return "null";
    }
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? String.valueOf((long) value)
        : String.valueOf(value);
  }

  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < ' ') {
        quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }
}

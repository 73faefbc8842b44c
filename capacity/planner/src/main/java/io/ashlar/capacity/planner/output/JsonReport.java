package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Timeline;
import io.ashlar.capacity.planner.plan.Value;
import io.ashlar.capacity.planner.plan.Warnings;
import java.io.StringWriter;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/** Writes a model as JSON, for other programs. {@code docs/guide.md} describes the fields. */
public final class JsonReport {
  private static final int SCHEMA_VERSION = 1;

  private final Plan plan;
  private final JsonGenerator json;

  private JsonReport(Plan plan, JsonGenerator json) {
    this.plan = plan;
    this.json = json;
  }

  public static String write(Plan plan) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(new Indented(), text)) {
      new JsonReport(plan, json).writePlan();
    }
    return text + "\n";
  }

  /** Indents with line feeds on every system. */
  private static final class Indented extends ObjectWriteContext.Base {
    @Override
    public PrettyPrinter getPrettyPrinter() {
      Separators separators =
          Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER);
      return new DefaultPrettyPrinter(separators)
          .withObjectIndenter(new DefaultIndenter("  ", "\n"));
    }
  }

  private void writePlan() {
    json.writeStartObject();
    json.writeNumberProperty("schemaVersion", SCHEMA_VERSION);
    json.writeStringProperty("model", plan.heading().title());
    json.writeStringProperty("file", plan.heading().file());
    json.writeArrayPropertyStart("values");
    for (Value value : plan.values().values()) {
      writeValue(value);
    }
    json.writeEndArray();
    json.writeNumberProperty("trials", plan.sampling().trials());
    json.writeNumberProperty("seed", plan.sampling().seed());
    writeLimits();
    json.writeArrayPropertyStart("warnings");
    for (String warning : Warnings.of(plan)) {
      json.writeString(warning);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private void writeLimits() {
    json.writeArrayPropertyStart("limits");
    for (Map.Entry<String, String> limit : plan.heading().timeline().limits().entrySet()) {
      json.writeStartObject();
      json.writeStringProperty("name", limit.getKey());
      json.writeStringProperty("limit", limit.getValue());
      writeNumbers("probabilityByMonth", plan.simulation().reached(limit.getKey()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeValue(Value value) {
    String name = value.entry().name();
    double unit = value.shown().factor();
    json.writeStartObject();
    json.writeStringProperty("name", name);
    json.writeStringProperty("kind", value.entry().isInput() ? "input" : "result");
    String group = value.entry().group();
    // Programs may select this group by its name, which belongs to the schema.
    json.writeStringProperty(
        "group", group.equals(Timeline.LIMITS_GROUP) ? "Limits of the forecast" : group);
    writeNumber("value", value.shown().number());
    json.writeStringProperty("unit", value.shown().unit());
    writeNumber("baseValue", value.quantity().value());
    json.writeStringProperty("baseUnit", value.quantity().dimension().baseUnit());
    json.writeStringProperty("text", value.shown().text());
    if (plan.isUncertain(name)) {
      writeSpread(RangeFormatter.spread(plan, value), unit);
    }
    if (plan.isGrowing(name)) {
      writeNumbers(
          "months",
          IntStream.range(0, plan.months())
              .mapToDouble(i -> plan.inMonth(name, i) / unit)
              .toArray());
    }
    if (!value.entry().isInput()) {
      json.writeStringProperty("formula", value.entry().formulaText());
    }
    if (!value.entry().note().isEmpty()) {
      json.writeStringProperty("note", value.entry().note());
    }
    if (!value.entry().source().isEmpty()) {
      json.writeStringProperty("source", value.entry().source());
    }
    json.writeNumberProperty("line", value.entry().line());
    json.writeEndObject();
  }

  private void writeSpread(SampleSummary spread, double unit) {
    writeNumber("p5", spread.low() / unit);
    writeNumber("median", spread.median() / unit);
    writeNumber("p95", spread.high() / unit);
    writeNumber("mean", spread.mean() / unit);
    if (!(spread.low() <= spread.mean() && spread.mean() <= spread.high())
        && spread.low() < spread.high()) {
      json.writeStringProperty(
          "warning", "extreme trials dominate the mean; write shares in % to cap them");
    }
  }

  private void writeNumbers(String field, double[] values) {
    json.writeArrayPropertyStart(field);
    for (double value : values) {
      writeNumber(value);
    }
    json.writeEndArray();
  }

  private void writeNumber(String field, double value) {
    json.writeName(field);
    writeNumber(value);
  }

  /** Writes {@code null} for a number that is not finite, such as an unbounded interval. */
  private void writeNumber(double value) {
    if (!Double.isFinite(value)) {
      json.writeNull();
    } else if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      json.writeNumber((long) value);
    } else {
      json.writeNumber(value);
    }
  }
}

package io.ashlar.capacity.planner.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;
import io.ashlar.capacity.planner.plan.Warnings;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.stream.IntStream;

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
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      Separators separators =
          Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER);
      json.setPrettyPrinter(
          new DefaultPrettyPrinter(separators).withObjectIndenter(new DefaultIndenter("  ", "\n")));
      new JsonReport(plan, json).writePlan();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text + "\n";
  }

  private void writePlan() throws IOException {
    json.writeStartObject();
    json.writeNumberField("schemaVersion", SCHEMA_VERSION);
    json.writeStringField("model", plan.heading().title());
    json.writeStringField("file", plan.heading().file());
    json.writeArrayFieldStart("values");
    for (Value value : plan.values().values()) {
      writeValue(value);
    }
    json.writeEndArray();
    json.writeNumberField("trials", plan.sampling().trials());
    json.writeNumberField("seed", plan.sampling().seed());
    writeLimits();
    json.writeArrayFieldStart("warnings");
    for (String warning : Warnings.of(plan)) {
      json.writeString(warning);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private void writeLimits() throws IOException {
    json.writeArrayFieldStart("limits");
    for (Map.Entry<String, String> limit : plan.heading().timeline().limits().entrySet()) {
      json.writeStartObject();
      json.writeStringField("name", limit.getKey());
      json.writeStringField("limit", limit.getValue());
      writeNumbers("probabilityByMonth", plan.simulation().reached(limit.getKey()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeValue(Value value) throws IOException {
    String name = value.entry().name();
    double unit = value.shown().factor();
    json.writeStartObject();
    json.writeStringField("name", name);
    json.writeStringField("kind", value.entry().isInput() ? "input" : "result");
    json.writeStringField("group", value.entry().group());
    writeNumber("value", value.shown().number());
    json.writeStringField("unit", value.shown().unit());
    writeNumber("baseValue", value.quantity().value());
    json.writeStringField("baseUnit", value.quantity().dimension().baseUnit());
    json.writeStringField("text", value.shown().text());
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
      json.writeStringField("formula", value.entry().formulaText());
    }
    if (!value.entry().note().isEmpty()) {
      json.writeStringField("note", value.entry().note());
    }
    if (!value.entry().source().isEmpty()) {
      json.writeStringField("source", value.entry().source());
    }
    json.writeNumberField("line", value.entry().line());
    json.writeEndObject();
  }

  private void writeSpread(SampleSummary spread, double unit) throws IOException {
    writeNumber("p5", spread.low() / unit);
    writeNumber("median", spread.median() / unit);
    writeNumber("p95", spread.high() / unit);
    writeNumber("mean", spread.mean() / unit);
    if (!(spread.low() <= spread.mean() && spread.mean() <= spread.high())
        && spread.low() < spread.high()) {
      json.writeStringField(
          "warning", "extreme trials dominate the mean; write shares in % to cap them");
    }
  }

  private void writeNumbers(String field, double[] values) throws IOException {
    json.writeArrayFieldStart(field);
    for (double value : values) {
      writeNumber(value);
    }
    json.writeEndArray();
  }

  private void writeNumber(String field, double value) throws IOException {
    json.writeFieldName(field);
    writeNumber(value);
  }

  /** Writes {@code null} for a number that is not finite, such as an unbounded interval. */
  private void writeNumber(double value) throws IOException {
    if (!Double.isFinite(value)) {
      json.writeNull();
    } else if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      json.writeNumber((long) value);
    } else {
      json.writeNumber(value);
    }
  }
}

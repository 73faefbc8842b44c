package io.ashlar.capacity.planner.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.conventions.FormatSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Scripts read the JSON that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String MODEL =
      """
      model: Archive
      month: 730 h
      ownership: 3 months
      inputs:
        users: {value: 2 M users, growth: 10 %/month, source: the census}
        size: {value: 60 to 100 kB/day, note: for each user}
      results:
        written: users * size
        stored: accumulated(written, 5 years)
      limits:
        stored: 10 TB
      """;

  @TempDir Path directory;

  @Test
  void reportKeepsItsFieldsAndTheirUnits() throws Exception {
    FormatSample.extract("report-cb6c7eed1.zip", directory, this::record);
    Map<String, Object> earlier = fieldsOf(Files.readString(directory.resolve("report.json")));

    Map<String, Object> current =
        fieldsOf(reportOf(Files.readString(directory.resolve("model.yaml"))));

    current.keySet().retainAll(earlier.keySet()); // A new field breaks no reader.
    assertThat(current)
        .usingRecursiveComparison()
        // The last digits of a sampled number can differ between JDKs and processors.
        .withEqualsForType((a, b) -> Math.abs(a - b) <= 1e-9 * Math.abs(b), Double.class)
        .isEqualTo(earlier);
  }

  /** Returns each scalar by its JSON pointer. */
  private static Map<String, Object> fieldsOf(String json) throws IOException {
    Map<String, Object> fields = new TreeMap<>();
    try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), json)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token.isScalarValue()) {
          fields.put(
              parser.streamReadContext().pathAsPointer().toString(),
              token.isNumeric() ? (Object) parser.getDoubleValue() : parser.getString());
        }
      }
    }
    return fields;
  }

  private void record() throws IOException {
    Files.writeString(directory.resolve("model.yaml"), MODEL);
    Files.writeString(directory.resolve("report.json"), reportOf(MODEL));
  }

  private static String reportOf(String model) {
    return CapacityModel.parse("model.yaml", model).toJson();
  }
}

package io.ashlar.benchmarks.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MeasuredCodecTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "protobuf", "json"})
  void everyLibraryRestoresTheWholeSample(String library) throws IOException {
    MeasuredCodec<?> codec = MeasuredCodec.of(library);

    Object decoded = codec.roundTrip();

    assertThat(decoded).isEqualTo(codec.sample()).isNotSameAs(codec.sample());
    assertThat(decoded.toString())
        .contains(Schema.SAMPLE.name(), Schema.SAMPLE.source().fileName())
        .contains(Schema.SAMPLE.oneofs());
    for (Schema.Field field : Schema.SAMPLE.fields()) {
      assertThat(decoded.toString()).contains(field.name(), field.typeUrl(), field.jsonName());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar-json", "json"})
  void everyLibraryDecodesTheWholeRecord(String library) throws Exception {
    JsonDecodingBenchmark benchmark = new JsonDecodingBenchmark();
    benchmark.library = library;
    benchmark.create();

    assertThat(benchmark.decode()).isEqualTo(Customer.of(54_321));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "kryo", "fory", "ashlar-json", "json"})
  void everyLibraryRestoresEverySample(String library) throws IOException {
    for (Sample sample : Sample.values()) {
      Object value = sample.create();
      ValueCodec codec = ValueCodec.of(library, value.getClass());

      Object decoded = codec.decode(codec.encode(value));

      assertThat(decoded).isNotSameAs(value).usingRecursiveComparison().isEqualTo(value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "kryo", "fory"})
  void everyLibraryRestoresEveryScript(String library) throws IOException {
    ValueCodec codec = ValueCodec.of(library, String.class);
    for (TextEncodingBenchmark.Script script : TextEncodingBenchmark.Script.values()) {
      assertThat(codec.decode(codec.encode(script.text))).isEqualTo(script.text);
    }
  }
}

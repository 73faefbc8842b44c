package io.ashlar.network.codec.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The common uses of the codecs. */
class CodecExampleTest {
  record Parcel(String address, int grams) {}

  record InsuredParcel(String address, int grams, @Default("0") long insuredCents) {}

  record Upload(Path file) {}

  @Test
  void recordNeedsNoSchema() {
    Format<Parcel> format = CompactCodec.ofDefaults().format(Parcel.class);

    byte[] bytes = format.encode(new Parcel("Oslo", 500));

    assertThat(format.decode(bytes)).isEqualTo(new Parcel("Oslo", 500));
  }

  @Test
  void newerReaderUsesTheDefaultOfAnAddedField() {
    Format<Parcel> writer = CompactCodec.ofDefaults().format(Parcel.class);
    Decoder<InsuredParcel> reader =
        CompactCodec.ofDefaults().format(InsuredParcel.class).decoderOf(writer.description());

    assertThat(reader.decode(writer.encode(new Parcel("Oslo", 500))))
        .isEqualTo(new InsuredParcel("Oslo", 500, 0));
  }

  @Test
  void converterAddsAnotherClass() {
    Format<Upload> format =
        CompactCodec.ofDefaults()
            .withConverter(Path.class, String.class, Path::toString, Path::of)
            .format(Upload.class);
    Upload upload = new Upload(Path.of("cat.png"));

    assertThat(format.decode(format.encode(upload))).isEqualTo(upload);
  }

  @Test
  void jsonIsReadable() {
    Format<Parcel> format = JsonCodec.ofDefaults().format(Parcel.class);

    assertThat(new String(format.encode(new Parcel("Oslo", 500)), UTF_8))
        .contains("\"address\":\"Oslo\"", "\"grams\":500");
  }
}

package io.ashlar.network.codec.generated;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.Samples;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each input is tried as a value, and as the description of a valid value. */
@Tag("generated")
public class JsonCodecFuzzTest {
  private static final Format<Samples.Everything> FORMAT =
      JsonCodec.ofDefaults().format(Samples.Everything.class);
  private static final byte[] VALUE = FORMAT.encode(Samples.EVERYTHING);

  @Seeds(1)
  void mutatedInputsAreHandled(SeededRandom random) {
    Fuzzing.mutate(
        JsonCodecFuzzTest::fuzzerTestOneInput, samples(), random, Tier.select(200, 2_000, 20_000));
  }

  @Test
  @Tag("soak")
  void jazzerFindsNothing() throws IOException, InterruptedException {
    Fuzzing.withJazzer(getClass(), samples());
  }

  private static List<byte[]> samples() {
    return List.of(VALUE, FORMAT.description());
  }

  public static void fuzzerTestOneInput(byte[] input) {
    try {
      FORMAT.decode(input);
    } catch (CodecException rejected) {
      // This is the only exception that bad input may cause.
    }
    try {
      FORMAT.decoderOf(input).decode(VALUE);
    } catch (CodecException rejected) {
      // This is the only exception that bad input may cause.
    }
  }
}

package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Type;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Classes with final fields, which newer JDKs do not want reflection to write (JEP 500). */
class FinalFieldsTest {
  static List<Codec> codecs() {
    return List.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults());
  }

  /** Every JDK refuses to write the final fields of a hidden class, so this one stands in. */
  @ParameterizedTest
  @MethodSource("codecs")
  void fieldThatTheConstructorHasSetIsNotWrittenAgain(Codec codec) throws Exception {
    Class<?> hidden;
    try (InputStream bytes = DataClass.class.getResourceAsStream("DataClass.class")) {
      hidden = MethodHandles.lookup().defineHiddenClass(bytes.readAllBytes(), true).lookupClass();
    }
    DataClass sent = new DataClass("tea", 1_000, Double.NaN, 2_000L, List.of("green"));

    Object received =
        codec.format((Type) hidden).decode(codec.format(DataClass.class).encode(sent));

    assertThat(received).hasToString(sent.toString());
  }

  static final class Rewritten {
    private final String name;
    private final double balance;

    Rewritten(String name, double balance) {
      this.name = name + "!";
      this.balance = -balance;
    }
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void fieldThatTheConstructorHasChangedGetsTheSentValue(Codec codec) {
    Format<Rewritten> format = codec.format(Rewritten.class);

    Rewritten received = format.decode(format.encode(new Rewritten("tea", 0.0)));

    assertThat(received.name + " " + received.balance).isEqualTo("tea! -0.0");
  }
}

package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON for people and partners. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
class JsonCodecTest {
  record Item(int id, String name) {}

  private final int version;
  private final Codec codec;

  JsonCodecTest(int version) {
    this.version = version;
    codec = version == 2 ? Jackson2Codec.ofDefaults() : JsonCodec.ofDefaults();
  }

  /** A bean whose getter throws. */
  static final class Broken {
    public int getId() {
      throw new IllegalStateException();
    }
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void writesValuesThatPeopleCanRead() {
    Format<Item> format = codec.format(Item.class);

    assertThat(new String(format.encode(new Item(1, "nut")), StandardCharsets.UTF_8))
        .isEqualTo("{\"id\":1,\"name\":\"nut\"}");
    assertThat(format.decode(json("{\"name\":\"bolt\",\"id\":2,\"new\":[]}")))
        .isEqualTo(new Item(2, "bolt"));
    assertThat(codec.id()).isEqualTo(2);
  }

  @Test
  void parametersAreAnArray() {
    Format<Object[]> format = codec.parameters(Item.class, int.class);

    assertThat(
            new String(format.encode(new Object[] {new Item(1, "a"), 5}), StandardCharsets.UTF_8))
        .isEqualTo("[{\"id\":1,\"name\":\"a\"},5]");
    assertThat(format.decode(json("[{\"id\":3}]"))).containsExactly(new Item(3, null), 0);
    assertThatThrownBy(() -> format.decode(json("{}"))).isInstanceOf(CodecException.class);
  }

  @Test
  void malformedTextIsReported() {
    for (String text : List.of("", "{", "[1", "{\"id\":\"x\"}", "[".repeat(100))) {
      assertThatThrownBy(() -> codec.format(Item.class).decode(json(text)))
          .isInstanceOf(CodecException.class);
      assertThatThrownBy(() -> codec.parameters(Item.class).decode(json(text)))
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void mapperOfTheApplicationCanBeUsed() {
    JsonCodec own =
        JsonCodec.of(version == 2 ? new ObjectMapper() : new tools.jackson.databind.ObjectMapper());

    assertThat(own.format((Type) String.class).decode(json("\"a\""))).isEqualTo("a");
    assertThatThrownBy(() -> own.format((Type) Object.class).encode(new Broken()))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> own.parameters(Object.class).encode(new Object[] {new Broken()}))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void argumentsKeepTheirDecimalsAndFurtherOnesAreSkipped() {
    Format<Object[]> format = codec.parameters(BigDecimal.class);

    assertThat(format.decode(json("[12345678901234567.10,{\"new\":[1]},2]")))
        .containsExactly(new BigDecimal("12345678901234567.10"));
  }

  @Test
  void rejectsAnObjectThatIsNoMapper() {
    assertThatThrownBy(() -> JsonCodec.of("mapper"))
        .hasMessage("mapper=java.lang.String, must be an ObjectMapper of Jackson 2 or 3");
  }
}

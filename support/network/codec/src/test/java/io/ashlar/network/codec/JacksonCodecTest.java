package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON for people and partners. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
class JacksonCodecTest {
  record Item(int id, String name) {}

  private final JacksonCodec codec;
  private final List<Format<Object>> formatsWithoutATableOfNames;

  JacksonCodecTest(int version) {
    codec =
        JacksonCodec.of(
            version == 2 ? new ObjectMapper() : new tools.jackson.databind.ObjectMapper());
    formatsWithoutATableOfNames =
        List.of(
            JsonCodec.ofDefaults().format((Type) int.class),
            version == 2 ? Jackson2Formats.ofTrees() : Jackson3Formats.ofTrees());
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
    assertThat(format.decode(json("{\"name\":\"bolt\",\"id\":2}"))).isEqualTo(new Item(2, "bolt"));
    assertThat(codec.id()).isEqualTo(3);
  }

  @Test
  void malformedTextIsReported() {
    for (String text : List.of("", "{", "[1", "{\"id\":\"x\"}", "[".repeat(100))) {
      assertThatThrownBy(() -> codec.format(Item.class).decode(json(text)))
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void reportsWhatTheMapperCannotEncode() {
    assertThat(codec.format((Type) String.class).decode(json("\"a\""))).isEqualTo("a");
    assertThatThrownBy(() -> codec.format((Type) Object.class).encode(new Broken()))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> codec.parameters(List.of())).hasMessageContaining("use JsonCodec");
  }

  @Test
  void rejectsAnObjectThatIsNotAMapper() {
    assertThatThrownBy(() -> JacksonCodec.of("mapper"))
        .hasMessage("mapper=java.lang.String, must be an ObjectMapper of Jackson 2 or 3");
  }

  @Test
  void untypedDocumentKeepsItsDigits() {
    assertThat(JacksonCodec.untyped().decode(json("{\"a\":[10.10]}")))
        .isEqualTo(Map.of("a", List.of(new BigDecimal("10.10"))));
  }

  /** Fails if Jackson gets the slice itself, because it then takes later digits for its own. */
  @ParameterizedTest
  @ValueSource(strings = {"", "\ufeff"})
  void longTextIsNotReadBeyondItsEnd(String byteOrderMark) {
    byte[] text = json(byteOrderMark + " ".repeat(9_000) + "1");
    for (int offset : List.of(0, 5)) {
      byte[] frame = json("7".repeat(offset + text.length + 5));
      System.arraycopy(text, 0, frame, offset, text.length);

      for (Format<Object> format : formatsWithoutATableOfNames) {
        assertThat(format.read(new ByteInput(frame, offset, text.length))).isEqualTo(1);
      }
    }
  }
}

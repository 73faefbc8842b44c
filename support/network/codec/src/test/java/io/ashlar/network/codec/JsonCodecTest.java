package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonCodecTest {
  record Line(int price, @Default("1") int count) {}

  record Link(Link next) {}

  /** Records the depth of the call stack at which it is created. */
  record Probe(List<Probe> inner, @Default("0") long frames) {
    Probe {
      frames = StackWalker.getInstance().walk(Stream::count);
    }
  }

  enum NewColor {
    RED,
    OTHER,
    BLUE
  }

  record NewCounts(Map<NewColor, Integer> counts) {}

  record Counts(Map<Samples.Color, Integer> counts) {}

  private final JsonCodec codec = JsonCodec.ofDefaults();

  private static Object convert(Codec codec, Object value, Type target) {
    Format<Object> writer = codec.format((Type) value.getClass());
    return codec.format(target).decoderOf(writer.description()).decode(writer.encode(value));
  }

  @Test
  void textInAnotherEncodingIsRejected() {
    byte[] latin1 = {'"', 'M', (byte) 0xFC, 'l', 'l', 'e', 'r', '"'};

    assertThatThrownBy(() -> JsonCodec.ofDefaults().format(String.class).decode(latin1))
        .hasMessageContaining("UTF-8");
  }

  @Test
  void everyTypeOfTheCompactCodecArrivesUnchanged() {
    assertThat(convert(codec, Samples.EVERYTHING, Samples.Everything.class))
        .usingRecursiveComparison()
        .isEqualTo(Samples.EVERYTHING);
  }

  @Test
  void parametersAreAnObjectWithTheirNames() {
    Format<Object[]> format = codec.parameters(List.of(new NamedType("line", Line.class, null)));

    assertThat(format.encode(new Object[] {new Line(5, 2)}))
        .asString()
        .isEqualTo("{\"line\":{\"price\":5,\"count\":2}}");
    assertThat(format.decode("{\"new\":[],\"line\":{\"price\":5}}".getBytes(UTF_8)))
        .containsExactly(new Line(5, 1));
    assertThatThrownBy(() -> format.decode("{}".getBytes(UTF_8)))
        .hasMessageContaining("parameter line is missing");
    assertThatThrownBy(() -> format.decode("null".getBytes(UTF_8)))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void textIsNotMistakenForBase64() {
    assertThatThrownBy(() -> convert(codec, "abcd", byte[].class))
        .hasMessageContaining("has another type");
  }

  /** Fails if BLUE becomes OTHER and replaces its entry, so that 100 arrives as 1. */
  @Test
  void unknownEnumKeyDoesNotOverwriteAnEntryInEitherCodec() {
    NewCounts counts = new NewCounts(Map.of(NewColor.OTHER, 100, NewColor.BLUE, 1));

    for (Codec each : List.of(codec, CompactCodec.ofDefaults())) {
      assertThatThrownBy(() -> convert(each, counts, Counts.class))
          .hasMessageContaining("two keys of a map become OTHER");
    }
  }

  @Test
  void membersAreReadInAnyOrderAndUnknownOnesAreSkipped() {
    String text = "{'count':2,'new':[{'price':[1,{}]},1e9999999999,'x'],'price':5,'newer':null}";

    assertThat(decode(Line.class, text)).isEqualTo(new Line(5, 2));
  }

  @Test
  void duplicateMemberIsRejectedWhereverItIs() {
    record Files(Map<byte[], Integer> sizes) {}

    Map.of(
            "{'price':1,'count':1,'pric\\u0065':1}", Line.class,
            "{'price':1,'new':1,'new':1}", Line.class,
            "{'price':1,'new':[{'a':{'b':1,'b':1}}]}", Line.class,
            "{'sizes':{'QQ==':1,'QQ==':1}}", Files.class)
        .forEach((text, type) ->
            assertThatThrownBy(() -> decode(type, text), text).hasMessageContaining("two members"));
  }

  @Test
  void skippedMemberMustStillBeValidJsonOfLimitedDepth() {
    String deep = "[".repeat(100_000) + "]".repeat(100_000);

    for (String member : List.of("[1,]", "{'a'}", "'\\q'", "01", "[", deep)) {
      assertThatThrownBy(() -> decode(Line.class, "{'price':1,'new':" + member + "}"))
          .isInstanceOf(CodecException.class)
          .hasMessageStartingWith("JSON: ");
    }
  }

  @Test
  void nestedValuesNeedNoDeeperCallStack() {
    Probe outermost = (Probe) decode(Probe.class, "{'inner':[{'inner':[{'inner':[]}]}]}");
    Probe innermost = outermost.inner().get(0).inner().get(0);

    assertThat(innermost.frames()).isEqualTo(outermost.frames());
  }

  @Test
  void errorNamesTheFieldOrTheFaultOfTheText() {
    assertThatThrownBy(() -> decode(Line.class, "{'price':'1'}"))
        .hasMessage("Line.price must be a number");
    assertThatThrownBy(() -> decode(Line.class, "{'price':2147483648}"))
        .hasMessage("Line.price: \"2147483648\" is not a valid int");
    assertThatThrownBy(() -> decode(Line.class, "{'price':1} {}"))
        .hasMessage("JSON: the text continues after the end of the value");
  }

  /** Decodes JSON that has single quotes in place of double ones. */
  private Object decode(Type type, String text) {
    return codec.format(type).decode(text.replace('\'', '"').getBytes(UTF_8));
  }

  @Test
  void valueThatWouldChangeIsRejected() {
    Map.<Class<?>, List<String>>of(
            byte.class,
            List.of("200", "1.5", "\"1\"", "null", "1 2", ""),
            float.class,
            List.of("1e60", "\"1\"", "1e9999999999"),
            char.class,
            List.of("\"ab\"", '"' + "a".repeat(2_000) + '"'),
            byte[].class,
            List.of("\"?\""),
            Line.class,
            List.of("[]", "{\"price\":1,\"price\":2}"),
            Counts.class,
            List.of("{\"counts\":[1]}", "{\"counts\":[[1]]}", "{\"counts\":[[\"RED\"]]}"),
            Samples.Figure.class,
            List.of("{}", "{\"Thread\":{}}"),
            Link.class,
            List.of("{\"next\":".repeat(65) + "null" + "}".repeat(65)))
        .forEach((type, texts) ->
            texts.forEach(text ->
                assertThatThrownBy(() -> codec.format(type).decode(text.getBytes(UTF_8)), text)
                    .isInstanceOf(CodecException.class)));
  }

  sealed interface Tree permits Twig, Fork {}

  record Twig(int length) implements Tree {}

  record Fork(List<Tree> children) implements Tree {}

  @Test
  void sealedTypeMayContainItselfThroughAConverter() {
    CompactCodec types =
        CompactCodec.ofDefaults()
            .withConverter(
                Fork.class,
                Tree[].class,
                fork -> fork.children().toArray(Tree[]::new),
                children -> new Fork(List.of(children)));
    Format<Tree> format = JsonCodec.of(types).format(Tree.class);
    Tree tree = new Fork(List.of(new Twig(1), new Fork(List.of())));

    assertThat(format.decode(format.encode(tree))).isEqualTo(tree);
  }
}

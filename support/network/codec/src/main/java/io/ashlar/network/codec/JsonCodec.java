package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * JSON for the types of a {@link CompactCodec}, with the same fields, defaults and version rules.
 * Jackson 2 or 3 parses and prints the text, but its annotations have no effect; {@link
 * JacksonCodec} honors those.
 *
 * <p>Records and parameters are objects. A sealed type is an object whose only member is named
 * after the variant. A map is an object if its keys are strings in JSON, and otherwise an array of
 * pairs. Byte arrays are Base64, and times are ISO 8601. Immutable and thread-safe.
 */
public final class JsonCodec implements Codec {
  private static final int ID = 2;

  private final CompactCodec types;
  private final Format<Object> trees;

  JsonCodec(CompactCodec types, Format<Object> trees) {
    this.types = types;
    this.trees = trees;
  }

  /**
   * {@return a codec for the types of the default {@link CompactCodec}}
   *
   * @throws IllegalStateException if Jackson is missing
   */
  public static JsonCodec ofDefaults() {
    return of(CompactCodec.ofDefaults());
  }

  /**
   * {@return a codec that uses the converters of a compact codec}
   *
   * @param types decides which types can be sent
   * @throws IllegalStateException if Jackson is missing
   */
  public static JsonCodec of(CompactCodec types) {
    return new JsonCodec(Objects.requireNonNull(types, "types"), JacksonCodec.untyped());
  }

  /** {@return the codec whose types and converters this one uses} */
  public CompactCodec types() {
    return types;
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public Format<Object> format(Type type) {
    return new JsonFormat(types.shape(type), trees, null);
  }

  @Override
  @SuppressWarnings("unchecked") // The values of this shape are arrays.
  public Format<@Nullable Object[]> parameters(List<NamedType> parameters) {
    return (Format<@Nullable Object[]>)
        (Format<?>) new JsonFormat(types.parametersShape(parameters), trees, null);
  }

  @Override
  public String toString() {
    return "JsonCodec";
  }

  /**
   * The format of one type.
   *
   * @param writer the writer's version of the type, or null if it is unknown
   */
  private record JsonFormat(Shape shape, Format<Object> trees, @Nullable Description writer)
      implements Format<Object> {
    @Override
    public void write(@Nullable Object value, ByteOutput out) {
      trees.write(JsonTreeWriter.write(shape, value, 0), out);
    }

    @Override
    public @Nullable Object read(ByteInput in) {
      try {
        // Jackson would replace invalid bytes without an error.
        UTF_8.newDecoder().decode(ByteBuffer.wrap(in.array(), in.position(), in.remaining()));
      } catch (CharacterCodingException e) {
        throw new CodecException("JSON: the text is not valid UTF-8", e);
      }
      return new JsonTreeReader("the value", writer, 0).read(shape, trees.read(in));
    }

    @Override
    public byte[] description() {
      return shape.description();
    }

    @Override
    public Decoder<Object> decoderOf(byte[] description) {
      return description.length == 0 || Arrays.equals(description, description())
          ? this
          : new JsonFormat(shape, trees, Description.decode(description));
    }
  }
}

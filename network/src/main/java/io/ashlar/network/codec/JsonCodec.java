package io.ashlar.network.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * JSON by Jackson, which is an optional dependency: for messages that people read, and for partners
 * without the Java types.
 *
 * <p>The parameters of a method are an array, a result is the value itself. Unknown fields are
 * ignored, so that new ones can be added. Thread-safe.
 */
public final class JsonCodec implements Codec {
  private static final int ID = 2;

  private final ObjectMapper mapper;

  private JsonCodec(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Returns a codec that uses the Jackson modules on the class path, for example the one for {@code
   * java.time}, and writes times as text.
   *
   * @return a new codec
   */
  public static JsonCodec ofDefaults() {
    JsonFactory factory =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder().maxNestingDepth(ByteOutput.MAX_DEPTH).build())
            .build();
    return new JsonCodec(
        JsonMapper.builder(factory)
            .findAndAddModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .build());
  }

  /**
   * Returns a codec with an existing mapper.
   *
   * @param mapper must not use default typing, which would let a sender choose classes
   * @return a new codec
   */
  public static JsonCodec of(ObjectMapper mapper) {
    return new JsonCodec(Objects.requireNonNull(mapper, "mapper"));
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public Format<Object> format(Type type) {
    JavaType known = mapper.constructType(type);
    return new ValueFormat(mapper.writerFor(known), mapper.readerFor(known));
  }

  @Override
  public Format<@Nullable Object[]> parameters(Type... types) {
    List<ObjectReader> readers = new ArrayList<>();
    for (Type type : types) {
      readers.add(mapper.readerFor(mapper.constructType(type)));
    }
    return new ParametersFormat(mapper, readers);
  }

  @Override
  public String toString() {
    return "JsonCodec";
  }

  private static CodecException failed(IOException cause) {
    return new CodecException("JSON: " + cause.getMessage(), cause);
  }

  /** A single value. */
  private record ValueFormat(ObjectWriter writer, ObjectReader reader) implements Format<Object> {
    @Override
    public void write(@Nullable Object value, ByteOutput out) {
      try {
        byte[] bytes = writer.writeValueAsBytes(value);
        out.writeBytes(bytes, 0, bytes.length);
      } catch (IOException e) {
        throw failed(e);
      }
    }

    @Override
    public @Nullable Object read(ByteInput in) {
      try {
        Object value = reader.readValue(in.array(), in.position(), in.remaining());
        in.skip(in.remaining());
        return value;
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }

  /** An array with a value for each parameter. */
  private record ParametersFormat(ObjectMapper mapper, List<ObjectReader> readers)
      implements Format<@Nullable Object[]> {
    @Override
    public void write(@Nullable Object @Nullable [] values, ByteOutput out) {
      try {
        byte[] bytes = mapper.writeValueAsBytes(values);
        out.writeBytes(bytes, 0, bytes.length);
      } catch (IOException e) {
        throw failed(e);
      }
    }

    @Override
    public @Nullable Object[] read(ByteInput in) {
      try {
        JsonNode array = mapper.readTree(in.array(), in.position(), in.remaining());
        in.skip(in.remaining());
        if (!array.isArray()) {
          throw new CodecException("JSON: the parameters are no array");
        }
        @Nullable Object[] values = new @Nullable Object[readers.size()];
        for (int i = 0; i < values.length; i++) {
          JsonNode value = i < array.size() ? array.get(i) : mapper.nullNode();
          values[i] = readers.get(i).readValue(value);
        }
        return values;
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }
}

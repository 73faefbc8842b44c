package io.ashlar.network.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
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
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@link JsonCodec} on Jackson 2. The two versions of Jackson share no type, so each has a class of
 * its own, which is loaded only if that version is present.
 */
final class Jackson2Codec implements Codec {
  private final ObjectMapper mapper;

  private Jackson2Codec(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  static Codec ofDefaults() {
    JsonFactory factory =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder().maxNestingDepth(ByteOutput.MAX_DEPTH).build())
            .build();
    return of(
        JsonMapper.builder(factory)
            .findAndAddModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build());
  }

  static Codec of(Object mapper) {
    return new Jackson2Codec((ObjectMapper) mapper);
  }

  @Override
  public int id() {
    return JsonCodec.ID;
  }

  @Override
  public Format<Object> format(Type type) {
    JavaType known = mapper.constructType(type);
    return new ValueFormat(mapper.writerFor(known), mapper.readerFor(known));
  }

  @Override
  public Format<@Nullable Object[]> parameters(Type... types) {
    return new ParametersFormat(
        mapper,
        Arrays.stream(types).map(type -> mapper.writerFor(mapper.constructType(type))).toList(),
        Arrays.stream(types)
            .map(type -> mapper.readerFor(mapper.constructType(type)))
            .map(reader -> reader.without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS))
            .toList());
  }

  private static CodecException failed(IOException cause) {
    return new CodecException("JSON: " + cause.getMessage(), cause);
  }

  private static void writeValue(ObjectWriter writer, @Nullable Object value, ByteOutput out) {
    try {
      byte[] bytes = writer.writeValueAsBytes(value);
      out.writeBytes(bytes, 0, bytes.length);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** A single value. */
  private record ValueFormat(ObjectWriter writer, ObjectReader reader) implements Format<Object> {
    @Override
    public void write(@Nullable Object value, ByteOutput out) {
      writeValue(writer, value, out);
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

  /**
   * An array with a value for each parameter. Values are read from the text, not from a tree, which
   * would turn decimals into doubles.
   */
  private record ParametersFormat(
      ObjectMapper mapper, List<ObjectWriter> writers, List<ObjectReader> readers)
      implements Format<@Nullable Object[]> {
    @Override
    public void write(@Nullable Object @Nullable [] values, ByteOutput out) {
      out.writeByte('[');
      for (int i = 0; values != null && i < values.length; i++) {
        if (i > 0) {
          out.writeByte(',');
        }
        writeValue(writers.get(i), values[i], out);
      }
      out.writeByte(']');
    }

    @Override
    public @Nullable Object[] read(ByteInput in) {
      try (JsonParser parser = mapper.createParser(in.array(), in.position(), in.remaining())) {
        in.skip(in.remaining());
        if (parser.nextToken() != JsonToken.START_ARRAY) {
          throw new CodecException("JSON: the parameters are no array");
        }
        @Nullable Object[] values = new @Nullable Object[readers.size()];
        int count = 0;
        for (; parser.nextToken() != JsonToken.END_ARRAY; count++) {
          if (count < values.length) {
            values[count] = readers.get(count).readValue(parser);
          } else {
            parser.skipChildren();
          }
        }
        for (; count < values.length; count++) {
          values[count] = readers.get(count).readValue("null");
        }
        return values;
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }
}

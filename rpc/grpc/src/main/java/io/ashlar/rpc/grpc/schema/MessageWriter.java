package io.ashlar.rpc.grpc.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.TypeModel;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the values of one Java type as Protobuf messages. A null field is left out. The
 * constructor makes all decisions that depend on the type, so that a call only visits the value.
 * Thread-safe.
 */
final class MessageWriter {
  /** The writers of the nested messages, by their model and descriptor. */
  private final Map<List<Object>, FieldWriter> messages = new HashMap<>();

  private final TypeModel model;
  private final Descriptor type;
  private final FieldWriter topLevel;

  /** Prepares to write the message of a result: the record itself, or a wrapper. */
  MessageWriter(TypeModel model, Descriptor type) {
    this.model = model;
    this.type = type;
    topLevel =
        model instanceof TypeModel.Struct struct ? struct(struct, type) : wrapper(model, type);
  }

  void write(@Nullable Object value, ByteOutput out) {
    if (value != null) {
      topLevel.write(value, out, /* depth= */ 0);
    } else if (model instanceof TypeModel.Struct) {
      throw new CodecException(
          "gRPC cannot return a null " + type.getName() + "; declare an Optional");
    }
  }

  private FieldWriter wrapper(TypeModel content, Descriptor wrapper) {
    return field(wrapper.findFieldByName(ProtoTypes.VALUE), content);
  }

  private FieldWriter struct(TypeModel.Struct struct, Descriptor message) {
    FieldWriter[] fields =
        message.getFields().stream()
            .map(field -> field(field, struct.members().get(field.getIndex()).model()))
            .toArray(FieldWriter[]::new);
    return (value, out, depth) -> {
      if (depth == ByteOutput.MAX_DEPTH) {
        throw new CodecException("values are nested more than " + ByteOutput.MAX_DEPTH + " times");
      }
      @Nullable Object[] values = struct.valuesOf(value);
      for (int i = 0; i < fields.length; i++) {
        Object member = values[i];
        if (member != null) {
          fields[i].write(member, out, depth + 1);
        }
      }
    };
  }

  /** Returns the writer of a whole field, with its tags. */
  private FieldWriter field(FieldDescriptor field, TypeModel content) {
    return switch (content) {
      case TypeModel.Adapter adapter -> {
        FieldWriter writer = field(field, adapter.substitute());
        yield (value, out, depth) -> {
          Object substitute = adapter.toSubstitute(value);
          if (substitute != null) {
            writer.write(substitute, out, depth);
          }
        };
      }
      case TypeModel.Sequence sequence when field.isRepeated() -> sequence(field, sequence);
      case TypeModel.Mapping mapping when field.isRepeated() -> map(field, mapping);
      case TypeModel.Sequence _,
          TypeModel.Mapping _,
          TypeModel.Struct _,
          TypeModel.Union _,
          TypeModel.Enumeration _,
          TypeModel.Scalar _ ->
          element(field, content).tagged(field);
    };
  }

  private FieldWriter sequence(FieldDescriptor field, TypeModel.Sequence sequence) {
    FieldWriter element = element(field, sequence.element());
    FieldWriter all =
        field.isPacked()
            ? each(field, element).delimited().tagged(field)
            : each(field, element.tagged(field));
    return (value, out, depth) -> {
      Collection<?> elements = sequence.elementsOf(value);
      if (!elements.isEmpty()) {
        all.write(elements, out, depth);
      }
    };
  }

  private FieldWriter map(FieldDescriptor field, TypeModel.Mapping mapping) {
    FieldDescriptor keyField = field.getMessageType().findFieldByName(ProtoTypes.KEY);
    FieldDescriptor valueField = field.getMessageType().findFieldByName(ProtoTypes.VALUE);
    FieldWriter keys = element(keyField, mapping.key()).tagged(keyField);
    FieldWriter values = element(valueField, mapping.value()).tagged(valueField);
    FieldWriter pair =
        (value, out, depth) -> {
          Map.Entry<?, ?> entry = (Map.Entry<?, ?>) value;
          keys.write(requireElement(keyField, entry.getKey()), out, depth);
          values.write(requireElement(valueField, entry.getValue()), out, depth);
        };
    FieldWriter all = each(field, pair.delimited().tagged(field));
    return (value, out, depth) -> all.write(mapping.entriesOf(value), out, depth);
  }

  private static FieldWriter each(FieldDescriptor field, FieldWriter element) {
    return (elements, out, depth) -> {
      for (Object value : (Collection<?>) elements) {
        element.write(requireElement(field, value), out, depth);
      }
    };
  }

  /** Returns the writer of one value of a field, without its tag. */
  private FieldWriter element(FieldDescriptor field, TypeModel content) {
    return switch (content) {
      case TypeModel.Adapter adapter when !ProtoTypes.isWrappedAsElement(adapter) -> {
        FieldWriter writer = element(field, adapter.substitute());
        yield (value, out, depth) ->
            writer.write(requireElement(field, adapter.toSubstitute(value)), out, depth);
      }
      case TypeModel.Adapter _, TypeModel.Sequence _, TypeModel.Mapping _ ->
          nested(field, content, () -> wrapper(content, field.getMessageType()));
      case TypeModel.Struct struct ->
          nested(field, content, () -> struct(struct, field.getMessageType()));
      case TypeModel.Union union ->
          nested(field, content, () -> union(union, field.getMessageType()));
      case TypeModel.Enumeration enumeration -> enumeration(field, enumeration);
      case TypeModel.Scalar _ -> scalar(field);
    };
  }

  /** Returns the writer of a nested message, which is defined at its first use. */
  private FieldWriter nested(
      FieldDescriptor field, TypeModel content, Supplier<FieldWriter> definition) {
    List<Object> key = List.of(content, field.getMessageType());
    FieldWriter known = messages.get(key);
    if (known != null) {
      return known;
    }
    // A message may contain itself. Those uses get a forward reference.
    AtomicReference<FieldWriter> defined = new AtomicReference<>();
    messages.put(
        key, (value, out, depth) -> Objects.requireNonNull(defined.get()).write(value, out, depth));
    FieldWriter writer = definition.get().delimited();
    defined.set(writer);
    messages.put(key, writer);
    return writer;
  }

  private FieldWriter union(TypeModel.Union union, Descriptor message) {
    List<FieldWriter> variants =
        message.getFields().stream()
            .map(field ->
                element(field, union.variants().get(field.getIndex()).model()).tagged(field))
            .toList();
    return (value, out, depth) -> variants.get(union.indexOf(value)).write(value, out, depth);
  }

  private static FieldWriter enumeration(FieldDescriptor field, TypeModel.Enumeration enumeration) {
    Map<String, Integer> numbers =
        field.getEnumType().getValues().stream()
            .collect(toMap(EnumValueDescriptor::getName, EnumValueDescriptor::getNumber));
    return (value, out, _) ->
        out.writeVarint(Objects.requireNonNull(numbers.get(enumeration.nameOf(value))));
  }

  /** Protobuf's numbers of a fixed size are little-endian, so their bytes are reversed. */
  private static FieldWriter scalar(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> (value, out, _) -> out.writeByte((Boolean) value ? 1 : 0);
      case INT, LONG, ENUM -> (value, out, _) -> out.writeVarint(((Number) value).longValue());
      case FLOAT ->
          (value, out, _) ->
              out.writeInt(Integer.reverseBytes(Float.floatToRawIntBits((Float) value)));
      case DOUBLE ->
          (value, out, _) ->
              out.writeLong(Long.reverseBytes(Double.doubleToRawLongBits((Double) value)));
      case STRING ->
          (value, out, _) ->
              writeBytes(requireEncodable(field, value.toString()).getBytes(UTF_8), out);
      case BYTE_STRING -> (value, out, _) -> writeBytes((byte[]) value, out);
      case MESSAGE -> (value, out, _) -> writeBytes(time(value).toByteArray(), out);
    };
  }

  private static void writeBytes(byte[] bytes, ByteOutput out) {
    out.writeVarint(bytes.length);
    out.writeBytes(bytes, 0, bytes.length);
  }

  private static Object requireElement(FieldDescriptor field, @Nullable Object value) {
    if (value == null) {
      throw new CodecException(
          field.getFullName()
              + " has a null element, which Protobuf cannot represent; declare an Optional");
    }
    return value;
  }

  /**
   * Rejects a string with an unpaired surrogate, which Protobuf would silently replace with a
   * question mark.
   */
  private static String requireEncodable(FieldDescriptor field, String text) {
    int index = 0;
    while (index < text.length()) {
      int codePoint = text.codePointAt(index);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        throw new CodecException(
            field.getFullName()
                + " has half of a surrogate pair, which UTF-8 cannot encode; cut strings between code points");
      }
      index += Character.charCount(codePoint);
    }
    return text;
  }

  private static Message time(Object value) {
    if (value instanceof Instant instant) {
      return Timestamp.newBuilder()
          .setSeconds(instant.getEpochSecond())
          .setNanos(instant.getNano())
          .build();
    }
    // Java's nanoseconds are never negative, while Protobuf's have the sign of the duration.
    Duration duration = (Duration) value;
    long seconds =
        duration.toSeconds() + (duration.isNegative() && duration.toNanosPart() > 0 ? 1 : 0);
    return com.google.protobuf.Duration.newBuilder()
        .setSeconds(seconds)
        .setNanos((int) duration.minusSeconds(seconds).toNanos())
        .build();
  }
}

package io.ashlar.rpc.grpc.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.TypeModel;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts Protobuf messages to Java values. A missing singular field takes its declared default or
 * fails the call. A missing repeated field is empty, because Protobuf does not distinguish a
 * missing repeated field from an empty one.
 */
final class MessageReader {
  /** Returns the value of a streamed message: the record itself, or the content of a wrapper. */
  @Nullable Object topLevel(TypeModel model, WireMessage message) {
    return model instanceof TypeModel.Struct struct
        ? struct(struct, message)
        : field(model, message, ProtoTypes.VALUE);
  }

  Object struct(TypeModel.Struct struct, WireMessage message) {
    @Nullable Object[] values = new @Nullable Object[struct.members().size()];
    for (int i = 0; i < values.length; i++) {
      TypeModel.Member member = struct.members().get(i);
      FieldDescriptor field = message.type().getFields().get(i);
      values[i] =
          isMissing(message, field)
              ? member.defaultValue(field.getFullName())
              : read(member.model(), message, field);
    }
    return struct.fromValues(values);
  }

  /** Returns one field of a message, or null if it is missing. */
  @Nullable Object field(TypeModel model, WireMessage message, String name) {
    return read(model, message, message.type().findFieldByName(name));
  }

  private static boolean isMissing(WireMessage message, FieldDescriptor field) {
    // The enum number 0 is the UNSPECIFIED constant, which counts as missing.
    return !field.isRepeated()
        && (message.all(field).isEmpty()
            || (field.getJavaType() == FieldDescriptor.JavaType.ENUM
                && message.get(field).equals(0L)));
  }

  private @Nullable Object read(TypeModel model, WireMessage message, FieldDescriptor field) {
    return switch (model) {
      case TypeModel.Adapter adapter ->
          adapter.fromSubstitute(read(adapter.substitute(), message, field));
      case TypeModel.Sequence sequence when field.isRepeated() ->
          sequence(sequence, message, field);
      case TypeModel.Mapping mapping when field.isRepeated() -> map(mapping, message, field);
      case TypeModel.Sequence _,
          TypeModel.Mapping _,
          TypeModel.Struct _,
          TypeModel.Union _,
          TypeModel.Enumeration _,
          TypeModel.Scalar _ ->
          isMissing(message, field) ? null : readSingular(model, message, field);
    };
  }

  private Object sequence(TypeModel.Sequence sequence, WireMessage message, FieldDescriptor field) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (Object each : message.all(field)) {
      elements.add(element(sequence.element(), message, field, each));
    }
    return sequence.fromElements(elements);
  }

  /** Reads a map. A missing key or value is read as its zero value, which Protobuf may omit. */
  private Object map(TypeModel.Mapping mapping, WireMessage message, FieldDescriptor field) {
    FieldDescriptor key = field.getMessageType().findFieldByName(ProtoTypes.KEY);
    FieldDescriptor value = field.getMessageType().findFieldByName(ProtoTypes.VALUE);
    List<@Nullable Object> keys = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    for (Object each : message.all(field)) {
      WireMessage entry = message.nested(field, each);
      keys.add(readSingular(mapping.key(), entry, key));
      values.add(readSingular(mapping.value(), entry, value));
    }
    return mapping.fromEntries(keys, values);
  }

  private @Nullable Object readSingular(
      TypeModel model, WireMessage message, FieldDescriptor field) {
    return element(model, message, field, message.get(field));
  }

  private @Nullable Object element(
      TypeModel model, WireMessage owner, FieldDescriptor field, Object value) {
    return switch (model) {
      case TypeModel.Adapter adapter when !ProtoTypes.isWrappedAsElement(adapter) ->
          adapter.fromSubstitute(element(adapter.substitute(), owner, field, value));
      case TypeModel.Adapter _, TypeModel.Sequence _, TypeModel.Mapping _ ->
          field(model, owner.nested(field, value), ProtoTypes.VALUE);
      case TypeModel.Struct struct -> struct(struct, owner.nested(field, value));
      case TypeModel.Union union -> union(union, owner.nested(field, value));
      case TypeModel.Enumeration enumeration ->
          namingField(
              field,
              () -> enumeration.constant(constantName(field, Math.toIntExact((Long) value))));
      case TypeModel.Scalar scalar -> namingField(field, () -> scalar(scalar, owner, field, value));
    };
  }

  private static Object scalar(
      TypeModel.Scalar scalar, WireMessage owner, FieldDescriptor field, Object value) {
    return switch (field.getJavaType()) {
      case BYTE_STRING -> ((ByteString) value).toByteArray();
      case MESSAGE -> time(scalar.type(), owner.nested(field, value));
      default -> scalar.type().isInstance(value) ? value : scalar.fromText(value.toString());
    };
  }

  /** Runs a conversion, and adds the name of the field to its failure. */
  private static Object namingField(FieldDescriptor field, Supplier<Object> conversion) {
    try {
      return conversion.get();
    } catch (CodecException | DateTimeException | ArithmeticException e) {
      throw new CodecException(field.getFullName() + ": " + e.getMessage(), e);
    }
  }

  private @Nullable Object union(TypeModel.Union union, WireMessage message) {
    if (message.presentFields().size() != 1) {
      throw new CodecException(
          message.type().getFullName()
              + " must have exactly one variant that the receiver's version knows");
    }
    FieldDescriptor variant = message.presentFields().iterator().next();
    return readSingular(union.variants().get(variant.getIndex()).model(), message, variant);
  }

  private static String constantName(FieldDescriptor field, int number) {
    if (number == 0) {
      throw new CodecException("the constant is unspecified");
    }
    EnumValueDescriptor constant = field.getEnumType().findValueByNumber(number);
    return constant == null ? "with the number " + number : constant.getName();
  }

  private static Object time(Class<?> type, WireMessage time) {
    long seconds = (Long) time.get(time.type().findFieldByName("seconds"));
    long nanos = (Long) time.get(time.type().findFieldByName("nanos"));
    return type == Instant.class
        ? Instant.ofEpochSecond(seconds, nanos)
        : Duration.ofSeconds(seconds, nanos);
  }
}

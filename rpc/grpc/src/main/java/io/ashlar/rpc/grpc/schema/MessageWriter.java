package io.ashlar.rpc.grpc.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.TypeModel;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Converts Java values to Protobuf messages. A null field is left out.
 *
 * @param depth the nesting depth: the number of records that enclose the value
 */
record MessageWriter(int depth) {
  /** Returns the message of a result: the record itself, or a wrapper. */
  Message topLevel(TypeModel model, @Nullable Object value, Descriptor type) {
    if (!(model instanceof TypeModel.Struct struct)) {
      return wrapper(model, value, type);
    } else if (value == null) {
      throw new CodecException(
          "gRPC cannot return a null " + type.getName() + "; declare an Optional");
    }
    return struct(struct, value, type);
  }

  private Message wrapper(TypeModel model, @Nullable Object value, Descriptor type) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    setField(message, type.findFieldByName(ProtoTypes.VALUE), model, value);
    return message.buildPartial();
  }

  private Message struct(TypeModel.Struct struct, Object value, Descriptor type) {
    if (depth == ByteOutput.MAX_DEPTH) {
      throw new CodecException("values are nested more than " + ByteOutput.MAX_DEPTH + " times");
    }
    MessageWriter inner = new MessageWriter(depth + 1);
    Message.Builder message = DynamicMessage.newBuilder(type);
    @Nullable Object[] values = struct.valuesOf(value);
    for (int i = 0; i < values.length; i++) {
      inner.setField(message, type.getFields().get(i), struct.members().get(i).model(), values[i]);
    }
    return message.buildPartial();
  }

  private void setField(
      Message.Builder message, FieldDescriptor field, TypeModel model, @Nullable Object value) {
    if (value == null) {
      return;
    }
    if (model instanceof TypeModel.Adapter adapter) {
      setField(message, field, adapter.substitute(), adapter.toSubstitute(value));
    } else if (field.isRepeated() && model instanceof TypeModel.Sequence sequence) {
      sequence
          .elementsOf(value)
          .forEach(
              each -> message.addRepeatedField(field, element(field, sequence.element(), each)));
    } else if (field.isRepeated() && model instanceof TypeModel.Mapping mapping) {
      Descriptor entry = field.getMessageType();
      FieldDescriptor keyField = entry.findFieldByName(ProtoTypes.KEY);
      FieldDescriptor valueField = entry.findFieldByName(ProtoTypes.VALUE);
      mapping
          .entriesOf(value)
          .forEach(pair ->
              message.addRepeatedField(
                  field,
                  DynamicMessage.newBuilder(entry)
                      .setField(keyField, element(keyField, mapping.key(), pair.getKey()))
                      .setField(valueField, element(valueField, mapping.value(), pair.getValue()))
                      .buildPartial()));
    } else {
      message.setField(field, element(field, model, value));
    }
  }

  private Object element(FieldDescriptor field, TypeModel model, @Nullable Object value) {
    if (value == null) {
      throw new CodecException(
          field.getFullName()
              + " has a null element, which Protobuf cannot represent; declare an Optional");
    } else if (ProtoTypes.isWrappedAsElement(model)) {
      return wrapper(model, value, field.getMessageType());
    } else if (model instanceof TypeModel.Adapter adapter) {
      return element(field, adapter.substitute(), adapter.toSubstitute(value));
    } else if (model instanceof TypeModel.Struct struct) {
      return struct(struct, value, field.getMessageType());
    } else if (model instanceof TypeModel.Union union) {
      int index = union.indexOf(value);
      FieldDescriptor variant = field.getMessageType().getFields().get(index);
      return DynamicMessage.newBuilder(field.getMessageType())
          .setField(variant, element(variant, union.variants().get(index).model(), value))
          .buildPartial();
    }
    return switch (field.getJavaType()) {
      case ENUM ->
          field.getEnumType().findValueByName(((TypeModel.Enumeration) model).nameOf(value));
      case INT -> ((Number) value).intValue();
      case STRING -> requireEncodable(field, value.toString());
      case BYTE_STRING -> UnsafeByteOperations.unsafeWrap((byte[]) value);
      case MESSAGE -> time(value);
      default -> value;
    };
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

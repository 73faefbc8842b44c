package io.ashlar.rpc.grpc.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The fields of one received message. Nested messages stay encoded until they are needed.
 *
 * <p>Protobuf's {@code DynamicMessage} is not safe for hostile input: it builds a tree that can
 * take a hundred times the size of the message, merges in quadratic time, and silently truncates
 * numbers that exceed an int32. Here, all integers and enum numbers are longs.
 */
final class WireMessage {
  /** The same nesting limit as in Protobuf's own parser. */
  private static final int MAX_DEPTH = 100;

  private final Descriptor type;
  private final ByteString bytes;
  private final boolean ignoresUnknownFields;
  private final int depth;
  private final Map<FieldDescriptor, List<Object>> values = new HashMap<>();

  /** Parses a message. Its {@code depth} is the number of messages that enclose it. */
  WireMessage(Descriptor type, ByteString bytes, boolean ignoresUnknownFields, int depth) {
    if (depth > MAX_DEPTH) {
      throw new CodecException("messages are nested more than " + MAX_DEPTH + " times");
    }
    this.type = type;
    this.bytes = bytes;
    this.ignoresUnknownFields = ignoresUnknownFields;
    this.depth = depth;
    CodedInputStream in = bytes.newCodedInput();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        readField(tag, in);
      }
    } catch (IOException e) {
      throw new CodecException("not a valid " + type.getFullName() + ": " + e.getMessage(), e);
    }
  }

  Descriptor type() {
    return type;
  }

  Set<FieldDescriptor> presentFields() {
    return values.keySet();
  }

  List<Object> all(FieldDescriptor field) {
    return values.getOrDefault(field, List.of());
  }

  /** Returns the last value of a field, or its zero value. */
  Object get(FieldDescriptor field) {
    List<Object> all = all(field);
    if (!all.isEmpty()) {
      return all.getLast();
    }
    return switch (field.getJavaType()) {
      case INT, ENUM -> 0L;
      case MESSAGE -> ByteString.EMPTY;
      default -> field.getDefaultValue();
    };
  }

  /** Parses a value of one of this message's fields. */
  WireMessage nested(FieldDescriptor field, Object value) {
    return new WireMessage(
        field.getMessageType(), (ByteString) value, ignoresUnknownFields, depth + 1);
  }

  private void readField(int tag, CodedInputStream in) throws IOException {
    int number = WireFormat.getTagFieldNumber(tag);
    int wireType = WireFormat.getTagWireType(tag);
    FieldDescriptor field = type.findFieldByNumber(number);
    if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
      throw new CodecException("proto3 has no groups");
    } else if (field == null && ignoresUnknownFields) {
      in.skipField(tag);
    } else if (field == null) {
      throw new CodecException(
          type.getFullName()
              + " has no field with the number "
              + number
              + " in the receiver's version; see ignoreUnknownFields of the server");
    } else if (wireType == field.getLiteType().getWireType()) {
      readValue(field, in);
    } else if (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      CodedInputStream packed = readSlice(in).newCodedInput();
      while (!packed.isAtEnd()) {
        readValue(field, packed);
      }
    } else {
      throw new CodecException(field.getFullName() + " has another type in the sender's version");
    }
  }

  private void readValue(FieldDescriptor field, CodedInputStream in) throws IOException {
    List<Object> all = values.computeIfAbsent(field, _ -> new ArrayList<>(1));
    if (!all.isEmpty()
        && !field.isRepeated()
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      throw new CodecException(field.getFullName() + " is sent twice, and messages are not merged");
    }
    Object value =
        switch (field.getJavaType()) {
          case INT, LONG, ENUM -> in.readInt64();
          case FLOAT -> in.readFloat();
          case DOUBLE -> in.readDouble();
          case BOOLEAN -> in.readBool();
          case STRING -> in.readStringRequireUtf8();
          case BYTE_STRING, MESSAGE -> readSlice(in);
        };
    all.add(value);
  }

  /** Returns a length-delimited value without copying it. */
  private ByteString readSlice(CodedInputStream in) throws IOException {
    int length = in.readRawVarint32();
    int start = in.getTotalBytesRead();
    in.skipRawBytes(length);
    return bytes.substring(start, start + length);
  }
}

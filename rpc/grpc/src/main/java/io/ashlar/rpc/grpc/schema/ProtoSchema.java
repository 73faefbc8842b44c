package io.ashlar.rpc.grpc.schema;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.TypeModel;
import io.ashlar.rpc.call.MethodSignature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The Protobuf form of a server's methods, with one file for each package. Immutable. */
public final class ProtoSchema {
  private final CompactCodec codec;
  private final MessageReader reader = new MessageReader();
  private final boolean ignoresUnknownFields;
  private final Map<String, FileDescriptor> files = new TreeMap<>();

  /**
   * Derives the schema.
   *
   * @throws IllegalArgumentException if Protobuf cannot express a method
   */
  public ProtoSchema(
      List<MethodSignature> methods, CompactCodec codec, boolean ignoresUnknownFields) {
    this.codec = codec;
    this.ignoresUnknownFields = ignoresUnknownFields;
    Map<String, Map<String, List<MethodSignature>>> packages = new TreeMap<>();
    for (MethodSignature method : methods) {
      ProtoName name = ProtoName.of(method);
      packages
          .computeIfAbsent(name.protoPackage(), _ -> new TreeMap<>())
          .computeIfAbsent(name.service(), _ -> new ArrayList<>())
          .add(method);
    }
    packages.forEach(
        (name, services) -> files.put(name, ProtoFileBuilder.build(name, services, codec)));
  }

  /** Returns the text of each file by its relative path. */
  public Map<String, String> protoFiles() {
    Map<String, String> texts = new TreeMap<>();
    files.values().forEach(file -> texts.put(file.getName(), ProtoPrinter.print(file)));
    return texts;
  }

  public Descriptors.MethodDescriptor descriptorOf(MethodSignature method) {
    ProtoName name = ProtoName.of(method);
    return Objects.requireNonNull(files.get(name.protoPackage()))
        .findServiceByName(name.service())
        .findMethodByName(name.method());
  }

  /** Returns the decoder of a call's arguments, without its stream. */
  public Decoder<@Nullable Object[]> arguments(MethodSignature method) {
    Descriptor type = descriptorOf(method).getInputType();
    TypeModel.Struct parameters = codec.model(method.parameters());
    return in -> {
      WireMessage message = parse(type, in);
      if (method.parameterStream() != null
          && message.presentFields().stream().anyMatch(ProtoSchema::isStreamItem)) {
        throw misplacedFieldException();
      }
      return (@Nullable Object[]) reader.struct(parameters, message);
    };
  }

  /** Returns the decoder of the messages that a caller streams. */
  public Decoder<Object> streamItems(MethodSignature method) {
    Descriptor type = descriptorOf(method).getInputType();
    TypeModel item = codec.model(Objects.requireNonNull(method.parameterStream()).element());
    if (method.parameters().isEmpty()) {
      return in -> reader.topLevel(item, parse(type, in));
    }
    return in -> {
      WireMessage message = parse(type, in);
      if (!message.presentFields().stream().allMatch(ProtoSchema::isStreamItem)) {
        throw misplacedFieldException();
      }
      return reader.field(item, message, ProtoTypes.STREAM_ITEM);
    };
  }

  /**
   * Returns the format of a method's result or of its streamed messages, or null if it has neither.
   */
  public @Nullable Format<Object> results(MethodSignature method) {
    if (!method.hasResult()) {
      return null;
    }
    Descriptor type = descriptorOf(method).getOutputType();
    TypeModel model = codec.model(method.result());
    MessageWriter writer = new MessageWriter(model, type);
    return new Format<>() {
      @Override
      public void write(@Nullable Object value, ByteOutput out) {
        writer.write(value, out);
      }

      @Override
      public @Nullable Object read(ByteInput in) {
        return reader.topLevel(model, parse(type, in));
      }
    };
  }

  private static boolean isStreamItem(FieldDescriptor field) {
    return field.getName().equals(ProtoTypes.STREAM_ITEM);
  }

  private static CodecException misplacedFieldException() {
    return new CodecException(
        "the first message must have only the arguments, and each further one only "
            + ProtoTypes.STREAM_ITEM);
  }

  private WireMessage parse(Descriptor type, ByteInput in) {
    return new WireMessage(
        type,
        UnsafeByteOperations.unsafeWrap(in.array(), in.position(), in.remaining()),
        ignoresUnknownFields,
        0);
  }
}

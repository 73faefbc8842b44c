package io.ashlar.benchmarks.codec;

import com.google.protobuf.Field;
import com.google.protobuf.SourceContext;
import com.google.protobuf.Type;
import java.io.IOException;

/** Protobuf's generated code. The message is built once, so it computes its size only once. */
final class ProtobufCodec implements MeasuredCodec<Type> {
  private final Type sample = convert(Schema.SAMPLE);

  private static Type convert(Schema schema) {
    Type.Builder type =
        Type.newBuilder()
            .setName(schema.name())
            .addAllOneofs(schema.oneofs())
            .setSourceContext(SourceContext.newBuilder().setFileName(schema.source().fileName()));
    for (Schema.Field field : schema.fields()) {
      type.addFields(
          Field.newBuilder()
              .setKind(Field.Kind.valueOf(field.kind().name()))
              .setNumber(field.number())
              .setName(field.name())
              .setTypeUrl(field.typeUrl())
              .setPacked(field.packed())
              .setJsonName(field.jsonName()));
    }
    return type.build();
  }

  @Override
  public Type sample() {
    return sample;
  }

  @Override
  public byte[] encode(Type message) {
    return message.toByteArray();
  }

  @Override
  public Type decode(byte[] bytes) throws IOException {
    return Type.parseFrom(bytes);
  }
}

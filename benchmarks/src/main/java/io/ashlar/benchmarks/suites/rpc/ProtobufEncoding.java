package io.ashlar.benchmarks.suites.rpc;

import com.google.protobuf.Field;
import com.google.protobuf.SourceContext;
import com.google.protobuf.Type;
import java.io.IOException;

/** Protobuf's generated code. The message is built once, so it also remembers its size. */
public final class ProtobufEncoding implements Encoding {
  private final Type sample = sample();

  /** Called by name. */
  public ProtobufEncoding() {}

  static Type sample() {
    Schema schema = Schema.SAMPLE;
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
  public byte[] encode() {
    return sample.toByteArray();
  }

  @Override
  public int decode(byte[] bytes) throws IOException {
    return Type.parseFrom(bytes).getFieldsCount();
  }
}

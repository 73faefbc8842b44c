package io.ashlar.testkit.simulation;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A message of {@link ReplicatedRegister}: a type and some numbers, the first of which is a term.
 */
record Message(Type type, int[] fields) {
  enum Type {
    ASK_VOTE,
    VOTE,
    APPEND,
    APPENDED,
    REQUEST,
    RESPONSE
  }

  static Message of(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    Type type = Type.values()[buffer.get()];
    int[] fields = new int[buffer.remaining() / Integer.BYTES];
    buffer.asIntBuffer().get(fields);
    return new Message(type, fields);
  }

  byte[] bytes() {
    ByteBuffer buffer = ByteBuffer.allocate(1 + fields.length * Integer.BYTES);
    buffer.put((byte) type.ordinal()).asIntBuffer().put(fields);
    return buffer.array();
  }

  int at(int field) {
    return fields[field];
  }

  @Override
  public String toString() {
    return type + Arrays.toString(fields);
  }
}

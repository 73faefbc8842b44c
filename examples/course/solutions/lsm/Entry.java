package io.ashlar.examples.course.homework.lsm;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * One write, in the form that the log and the tables share.
 *
 * @param value null for a tombstone, which records that the key was deleted
 */
record Entry(String key, String value) {
  static Entry tombstone(String key) {
    return new Entry(key, null);
  }

  boolean isTombstone() {
    return value == null;
  }

  boolean isBefore(String bound) {
    return key.compareTo(bound) < 0;
  }

  byte[] encode() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeUTF(key);
    out.writeBoolean(isTombstone());
    if (!isTombstone()) {
      out.writeUTF(value);
    }
    return bytes.toByteArray();
  }

  static Entry decode(byte[] record) throws IOException {
    return read(new DataInputStream(new ByteArrayInputStream(record)));
  }

  static Entry read(DataInput in) throws IOException {
    String key = in.readUTF();
    return in.readBoolean() ? tombstone(key) : new Entry(key, in.readUTF());
  }
}

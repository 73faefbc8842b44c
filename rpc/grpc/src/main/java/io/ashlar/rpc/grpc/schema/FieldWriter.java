package io.ashlar.rpc.grpc.schema;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.ashlar.network.bytes.ByteOutput;

/**
 * Writes a value, or a piece of one, in Protobuf's wire format. The other methods wrap it in the
 * framing of that format. Thread-safe.
 */
@FunctionalInterface
interface FieldWriter {
  /** Writes a value. Its {@code depth} is the number of records that enclose it. */
  void write(Object value, ByteOutput out, int depth);

  /** Returns a writer that begins with the tag of a field. */
  default FieldWriter tagged(FieldDescriptor field) {
    int wireType =
        field.isPacked() ? WireFormat.WIRETYPE_LENGTH_DELIMITED : field.getLiteType().getWireType();
    int tag = (field.getNumber() << 3) | wireType;
    return (value, out, depth) -> {
      out.writeVarint(tag);
      write(value, out, depth);
    };
  }

  /**
   * Returns a writer that begins with the length. It reserves one byte for that, and moves the
   * value if more are needed, which is cheaper than visiting each value twice.
   */
  default FieldWriter delimited() {
    return (value, out, depth) -> {
      int start = out.size();
      out.writeByte(0);
      write(value, out, depth);
      int length = out.size() - start - 1;
      int more = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
      if (more > 0) {
        out.writeBytes(new byte[more], 0, more);
        System.arraycopy(out.array(), start + 1, out.array(), start + 1 + more, length);
      }
      for (int i = 0; i < more; i++, length >>>= 7) {
        out.array()[start + i] = (byte) (length | 0x80);
      }
      out.array()[start + more] = (byte) length;
    };
  }
}

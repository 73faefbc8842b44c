package io.ashlar.raft.map;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Writes the parts of a snapshot of a {@link MapStateMachine}. */
final class StateWriter {
  private final DataOutputStream out;

  StateWriter(OutputStream out) {
    this.out = new DataOutputStream(out);
  }

  void number(long number) {
    try {
      out.writeLong(number);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes a length and the bytes. {@link Command#bytes} reads them. */
  void bytes(byte[] bytes) {
    try {
      out.writeInt(bytes.length);
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

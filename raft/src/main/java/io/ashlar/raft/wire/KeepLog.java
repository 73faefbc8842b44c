package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A leader tells its followers which entries some member still lacks. They keep these after a
 * snapshot, so that the member can catch up from the log under the next leader too.
 *
 * @param after the last entry that no member needs
 */
public record KeepLog(long after) implements EngineMessage {
  @Override
  public byte kind() {
    return MessageKind.KEEP_LOG;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(Long.BYTES).putLong(after);
  }

  static KeepLog decode(ByteBuffer body) {
    return new KeepLog(Fields.need(body, Long.BYTES).getLong());
  }
}

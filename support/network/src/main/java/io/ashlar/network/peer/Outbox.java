package io.ashlar.network.peer;

import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteOutput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.zip.CRC32C;

/**
 * Writes the frames of one connection. Confined to the event loop.
 *
 * <p>While the connection is writable, messages go directly into it. Otherwise they wait in their
 * lanes, which are served round-robin, one frame's worth of bytes at a time. So a short message
 * waits for one frame of each other lane, however much those have queued. Control frames never
 * wait.
 */
final class Outbox {
  /** The estimated memory of a queued message, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 32;

  /** Messages that must stay in order. */
  static final class Lane {
    private final int channel;
    private final byte lastKind;
    private final byte partKind;
    private final ArrayDeque<byte[]> messages = new ArrayDeque<>(0);

    /** How much of the first message is written. */
    private int offset;

    Lane(int channel, byte lastKind, byte partKind) {
      this.channel = channel;
      this.lastKind = lastKind;
      this.partKind = partKind;
    }
  }

  private final Connection connection;
  private final ByteBuffer header = ByteBuffer.allocate(FrameFormat.HEADER_SIZE);
  private final CRC32C checksum = new CRC32C();

  /** The lanes with queued messages. */
  private final ArrayDeque<Lane> waiting = new ArrayDeque<>();

  private long queuedBytes;
  private int largestMessageBytes;

  /** Control frames that were written since the connection was last writable. */
  private long controlBytes;

  private boolean hasWrittenMagic;
  private boolean unflushed;
  private boolean flushing;
  private boolean idle = true;

  Outbox(Connection connection) {
    this.connection = connection;
  }

  /** Returns the memory of the frames that the connection has not accepted yet. */
  long unsentBytes() {
    return queuedBytes + controlBytes;
  }

  /** Returns the size of the largest message since the queue was last empty. */
  int largestMessageBytes() {
    return queuedBytes == 0 ? 0 : largestMessageBytes;
  }

  /** Returns whether nothing was written since the last call. */
  boolean takeIdle() {
    boolean wasIdle = idle;
    idle = true;
    return wasIdle;
  }

  void control(byte kind, int channel, ByteOutput body) {
    if (!hasWrittenMagic) {
      hasWrittenMagic = true;
      connection.write(header.putInt(0, FrameFormat.MAGIC).array(), 0, Integer.BYTES);
    }
    controlBytes = connection.isWritable() ? 0 : controlBytes + OVERHEAD_BYTES + body.size();
    write(kind, channel, body.size(), ByteBuffer.wrap(body.array(), 0, body.size()));
  }

  void send(Lane lane, int length, ByteBuffer... parts) {
    if (unflushed && !connection.isWritable()) {
      flush();
    }
    if (waiting.isEmpty() && length <= FrameFormat.MAX_BODY && canWriteWithoutCopy(parts)) {
      write(lane.lastKind, lane.channel, length, parts);
      return;
    }
    ByteBuffer copy = ByteBuffer.allocate(length);
    for (ByteBuffer part : parts) {
      copy.put(part.duplicate());
    }
    if (lane.messages.isEmpty()) {
      waiting.add(lane);
    }
    lane.messages.add(copy.array());
    largestMessageBytes = Math.max(largestMessageBytes(), length);
    queuedBytes += OVERHEAD_BYTES + length;
  }

  private boolean canWriteWithoutCopy(ByteBuffer... parts) {
    for (ByteBuffer part : parts) {
      if (!part.hasArray()) {
        return false;
      }
    }
    return connection.isWritable();
  }

  /** Drops the queued messages of a lane. */
  void discard(Lane lane) {
    waiting.remove(lane);
    lane.messages.forEach(message -> queuedBytes -= OVERHEAD_BYTES + message.length);
    lane.messages.clear();
  }

  /**
   * Writes as much as the connection accepts. The connection may call this again from its own
   * flush.
   */
  void flush() {
    if (flushing) {
      return;
    }
    flushing = true;
    try {
      while (unflushed || (!waiting.isEmpty() && connection.isWritable())) {
        while (!waiting.isEmpty() && connection.isWritable()) {
          writeTurnOf(waiting.remove());
        }
        unflushed = false;
        connection.flush();
      }
    } finally {
      flushing = false;
    }
  }

  private void writeTurnOf(Lane lane) {
    int written = 0;
    while (written < FrameFormat.MAX_BODY && !lane.messages.isEmpty()) {
      byte[] message = lane.messages.element();
      int length = Math.min(FrameFormat.MAX_BODY, message.length - lane.offset);
      boolean last = lane.offset + length == message.length;
      ByteBuffer part = ByteBuffer.wrap(message, lane.offset, length);
      write(last ? lane.lastKind : lane.partKind, lane.channel, length, part);
      written += FrameFormat.HEADER_SIZE + length;
      lane.offset = last ? 0 : lane.offset + length;
      if (last) {
        queuedBytes -= OVERHEAD_BYTES + lane.messages.remove().length;
      }
    }
    if (!lane.messages.isEmpty()) {
      waiting.add(lane);
    }
  }

  private void write(byte kind, int channel, int length, ByteBuffer... parts) {
    header.putInt(0, length);
    header.put(FrameFormat.KIND_OFFSET, kind).putInt(FrameFormat.CHANNEL_OFFSET, channel);
    checksum.reset();
    checksum.update(
        header.array(), FrameFormat.KIND_OFFSET, FrameFormat.HEADER_SIZE - FrameFormat.KIND_OFFSET);
    for (ByteBuffer part : parts) {
      checksum.update(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    header.putInt(FrameFormat.CHECKSUM_OFFSET, (int) checksum.getValue());
    connection.write(header.array(), 0, FrameFormat.HEADER_SIZE);
    for (ByteBuffer part : parts) {
      connection.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    unflushed = true;
    idle = false;
  }
}

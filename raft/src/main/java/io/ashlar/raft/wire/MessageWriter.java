package io.ashlar.raft.wire;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one message at a time into a reusable buffer. Confined to one thread.
 *
 * <p>Each method replaces the previous message. The entries of a message are not copied into the
 * buffer: the message ends with their {@linkplain #encode shared bytes}.
 */
public final class MessageWriter {
  /** A larger buffer is not kept for the next message, because no heap budget counts it. */
  private static final int MAX_KEPT_BYTES = 1 << 17;

  private static final int INITIAL_BYTES = 1 << 12;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);

  /** The entries with which the message ends. */
  private ByteBuffer tail = NOTHING;

  /** The message in the buffer, if it is one with entries. */
  private @Nullable AppendRequest request;

  /** The newest entries of the log. */
  private EncodedEntries encoded = EncodedEntries.of(List.of());

  /** Creates a writer. */
  public MessageWriter() {}

  /** Returns the parts of the message, which are valid until the next one is encoded. */
  public ByteBuffer[] parts() {
    return new ByteBuffer[] {ByteBuffer.wrap(buffer.array(), 0, buffer.position()), tail};
  }

  /** Returns the size of the message in bytes. */
  public int size() {
    return buffer.position() + tail.remaining();
  }

  /**
   * Encodes new entries of the log. Messages with a part of them use the same bytes.
   *
   * @param entries consecutive entries; the list never changes afterwards
   * @return the bytes for the disk
   */
  public EncodedEntries encode(List<Entry> entries) {
    if (!entries.isEmpty()) {
      encoded = EncodedEntries.of(entries);
    }
    return encoded;
  }

  /**
   * Encodes a message that the engine handles without the Raft core.
   *
   * @param message the message
   * @return this writer
   */
  public MessageWriter message(EngineMessage message) {
    begin(message.kind());
    message.encode(this::buffer);
    return this;
  }

  /**
   * Encodes a message. A leader sends the same entries to all followers, one after the other, and
   * they are encoded only for the first.
   *
   * @param message the message; its sender and receiver are known from the connection
   * @return this writer
   */
  public MessageWriter message(Message message) {
    if (message instanceof AppendRequest next && request != null && isSame(next, request)) {
      return this;
    }
    begin(MessageFormat.kind(message));
    MessageFormat.encode(message, this);
    request = message instanceof AppendRequest next ? next : null;
    return this;
  }

  @SuppressWarnings("ReferenceEquality") // the core uses one list for all followers
  private static boolean isSame(AppendRequest next, AppendRequest last) {
    return next.entries() == last.entries()
        && next.term() == last.term()
        && next.previousIndex() == last.previousIndex()
        && next.previousTerm() == last.previousTerm()
        && next.commitIndex() == last.commitIndex()
        && next.round() == last.round();
  }

  private void begin(byte kind) {
    request = null;
    tail = NOTHING;
    if (buffer.capacity() > MAX_KEPT_BYTES) {
      buffer = ByteBuffer.allocate(INITIAL_BYTES);
    }
    buffer.clear().put(kind);
  }

  /** Returns the buffer, after growing it if fewer than {@code bytes} bytes remain. */
  ByteBuffer buffer(int bytes) {
    if (buffer.remaining() < bytes) {
      int needed = buffer.position() + bytes;
      ByteBuffer larger = ByteBuffer.allocate(Math.max(needed, 2 * buffer.capacity()));
      buffer = larger.put(buffer.flip());
    }
    return buffer;
  }

  /** Ends the message with entries. */
  void entries(List<Entry> entries) {
    EncodedEntries all = encoded.containsAll(entries) ? encoded : EncodedEntries.of(entries);
    tail = all.part(entries);
  }
}

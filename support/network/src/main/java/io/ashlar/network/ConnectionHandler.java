package io.ashlar.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks of one side of a connection.
 *
 * <p>All run in the connection's thread and must not block. An exception resets the connection.
 */
public interface ConnectionHandler {
  /** Called when the connection has opened. Called at most once, before any byte is read. */
  default void onOpen() {}

  /**
   * Called when bytes have arrived.
   *
   * <p>The handler consumes bytes by moving the buffer's position. The rest, typically the
   * beginning of an incomplete message, is presented again together with the next bytes. So
   * messages are parsed in place, and each one is contiguous.
   *
   * @param bytes backed by an accessible array; belongs to the transport and is valid only during
   *     this call
   */
  void onRead(ByteBuffer bytes);

  /**
   * Returns the buffer that the next bytes belong in, such as the rest of a large message. A
   * transport may put them there directly, which saves a copy, and calls {@link #onRead} afterwards
   * with the bytes that follow them, if any. A handler must also accept them through {@code
   * onRead}.
   *
   * @return a buffer with remaining capacity, or null, which is the default
   */
  default @Nullable ByteBuffer readTarget() {
    return null;
  }

  /**
   * Called after all available bytes have been read. This is the place to {@linkplain
   * Connection#flush flush} responses.
   */
  default void onReadComplete() {}

  /** Called when {@link Connection#isWritable} becomes true again. */
  default void onWritable() {}

  /**
   * Called when the connection has ended or could not be opened. This is the last callback, and it
   * is called exactly once, even after {@link Connection#close}.
   *
   * @param cause the reason, or null if one side closed the connection gracefully
   */
  void onClosed(@Nullable IOException cause);
}

package io.ashlar.loadbalancer.proxy.transport;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes HTTP/1.1 messages to the channel of a client or a server. Errors reach the handler of the
 * channel, which closes it.
 *
 * <p>Heads and small parts of bodies are gathered in one buffer until the next {@link #flush}, so a
 * typical message needs one buffer and one system call. Large parts are passed on without a copy.
 */
public final class MessageChannel {
  private static final Logger LOG = LoggerFactory.getLogger(MessageChannel.class);

  /** Up to this size, a copy costs less than another buffer for the system call. */
  static final int SMALL_BYTES = 1024;

  /** The socket's own buffer keeps the network busy, so little needs to wait in the process. */
  public static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(16 << 10, 32 << 10);

  private static final int MAX_DESCRIPTION_LENGTH = 200;

  private final Channel channel;
  private final LoopBuffers buffers;
  private ByteBuf gathered = Unpooled.EMPTY_BUFFER;

  /**
   * Creates a channel for messages.
   *
   * @param buffers the shared buffers of the channel's event loop
   */
  public MessageChannel(Channel channel, LoopBuffers buffers) {
    this.channel = channel;
    this.buffers = buffers;
  }

  /**
   * Takes ownership of an input buffer, and returns a buffer with only its unread bytes. An idle
   * connection thus holds no memory, and the event loop's shared input buffer becomes free for the
   * next connection.
   */
  public ByteBuf rest(ByteBuf input) {
    if (input.isReadable() && input.refCnt() == 1) {
      return input.discardSomeReadBytes();
    }
    ByteBuf rest =
        input.isReadable()
            ? channel.alloc().directBuffer(input.readableBytes()).writeBytes(input)
            : Unpooled.EMPTY_BUFFER;
    input.release();
    return rest;
  }

  /**
   * Returns the event loop's shared head buffer, cleared. {@linkplain #write Write} it before
   * calling this method again.
   */
  public HeadBytes head() {
    return buffers.head().clear();
  }

  public void write(HeadBytes bytes) {
    gather(bytes.length()).writeBytes(bytes.array(), 0, bytes.length());
  }

  /**
   * Passes on a part of a body, as a chunk if the body is chunked.
   *
   * @param input the buffer from which {@code length} bytes are consumed
   */
  public void writeBody(ByteBuf input, int length, boolean chunked) {
    if (chunked) {
      write(head().text(Integer.toHexString(length)).text("\r\n"));
    }
    if (length <= SMALL_BYTES) {
      gather(length).writeBytes(input, length);
    } else {
      writeGathered();
      ChannelFuture _ =
          channel.write(buffers.take(channel.alloc(), input, length), channel.voidPromise());
    }
    if (chunked) {
      write(head().text("\r\n"));
    }
  }

  public void writeLastChunk(Headers trailers) {
    HeadBytes end = head().text("0\r\n");
    trailers.copyTrailers(end);
    write(end.text("\r\n"));
  }

  /** Returns a buffer with capacity for some more bytes. */
  private ByteBuf gather(int bytes) {
    if (gathered.writableBytes() < bytes) {
      writeGathered();
      gathered = buffers.output(channel.alloc(), bytes);
    }
    return gathered;
  }

  private void writeGathered() {
    if (gathered.isReadable()) {
      ChannelFuture _ = channel.write(takeGathered(), channel.voidPromise());
    }
  }

  /** Detaches the gathered bytes. This must precede the write, whose callbacks may gather more. */
  private ByteBuf takeGathered() {
    ByteBuf taken = gathered;
    gathered = Unpooled.EMPTY_BUFFER;
    return taken;
  }

  /** Sends everything that was written. */
  public void flush() {
    if (gathered.isReadable()) {
      ChannelFuture _ = channel.writeAndFlush(takeGathered(), channel.voidPromise());
    } else {
      channel.flush();
    }
  }

  /** Sends everything that was written, and then closes only the sending direction. */
  public void shutdownOutput() {
    writeGathered();
    finishOutput(
        channel,
        () -> {
          ChannelFuture _ = ((DuplexChannel) channel).shutdownOutput();
        });
  }

  /** Sends the pending output of a channel and the closing message of TLS, and runs an action. */
  public static void finishOutput(Channel channel, Runnable action) {
    channel
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(sent -> {
          SslHandler tls = channel.pipeline().get(SslHandler.class);
          if (tls == null) {
            action.run();
          } else {
            tls.closeOutbound().addListener(notified -> action.run());
          }
        });
  }

  /**
   * Returns whether an event marks the end of the peer's data. A TLS peer may send its closing
   * message and keep the TCP connection open.
   */
  public static boolean isEndOfInput(Object event) {
    return event instanceof ChannelInputShutdownEvent
        || (event instanceof SslCloseCompletionEvent closing && closing.isSuccess());
  }

  /** Keeps the channel open after the end of its input. */
  public void allowHalfClosure() {
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
  }

  /** Returns whether the other side accepts more, or writing should pause. */
  public boolean isWritable() {
    return channel.isWritable();
  }

  public boolean isOpen() {
    return channel.isOpen();
  }

  /** Returns whether the other side has not taken everything that was flushed. */
  public boolean isSending() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting != null && !waiting.isEmpty();
  }

  /** Returns the memory of the output that a channel's peer has not taken. */
  private static long unsentBytes(Channel channel) {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null
        ? 0
        : waiting.totalPendingWriteBytes() + (long) waiting.size() * LoopBuffers.WAITING_BYTES;
  }

  /** Returns the memory of this channel's output and of its TLS handler. */
  public long heldBytes() {
    return heldBytes(channel);
  }

  public static long heldBytes(Channel channel) {
    TlsHandler tls = channel.pipeline().get(TlsHandler.class);
    return unsentBytes(channel) + (tls == null ? 0 : tls.heldBytes());
  }

  public void read() {
    channel.read();
  }

  public void close() {
    release();
    ChannelFuture _ = channel.close();
  }

  /** Releases what was not sent before the channel was closed. */
  public void release() {
    takeGathered().release();
  }

  /** Closes the channel after an error. */
  public void fail(Throwable failure) {
    warnIfUnexpected(failure);
    close();
  }

  /** Logs a failure, unless it is a lost connection or a TLS error, which any peer can cause. */
  public static void warnIfUnexpected(Throwable failure) {
    if (!(failure instanceof IOException || failure.getCause() instanceof IOException)) {
      LOG.warn("a connection was closed after an unexpected error", failure);
    }
  }

  /** Returns a short description of a failure for the log. */
  public static String describe(Throwable failure) {
    String text =
        Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
    return text.substring(0, Math.min(text.length(), MAX_DESCRIPTION_LENGTH));
  }
}

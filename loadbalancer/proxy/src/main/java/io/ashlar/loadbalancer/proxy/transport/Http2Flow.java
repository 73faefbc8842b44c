package io.ashlar.loadbalancer.proxy.transport;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The flow control of one HTTP/2 stream, in both directions. Confined to its event loop.
 *
 * <p>Received bytes are acknowledged only after the other side of the proxy has accepted them. So a
 * slow receiver stops the sender of its own stream, and no other stream of the connection.
 */
public abstract class Http2Flow {
  /** The stream accepts no more output while at least this many bytes wait to be sent. */
  private static final int MAX_UNSENT_BYTES = 32 * 1024;

  /**
   * The cost of a write apart from its data, so that tiny parts and interim responses are limited
   * too.
   */
  private static final int WRITE_OVERHEAD_BYTES = 256;

  private final Http2Link link;
  public final Http2Stream stream;

  /**
   * Received bytes that the consumer has not accepted yet. They are copied, so that tiny frames pin
   * no large buffers.
   */
  private ByteBuf backlog = Unpooled.EMPTY_BUFFER;

  /** Not null after the peer has ended the stream. */
  private @Nullable Headers receivedTrailers;

  private int unsentBytes;
  private @Nullable ChannelFuture lastWrite;
  private boolean isOutputEnded;

  public Http2Flow(Http2Link link, Http2Stream stream) {
    this.link = link;
    this.stream = stream;
  }

  /** Returns whether the other side of the proxy accepts more of the body, or its end. */
  public abstract boolean acceptsInput();

  public abstract void consume(ByteBuf input, int length);

  public abstract void consumeEnd(Headers trailers);

  public abstract void flushConsumer();

  /** Called when the stream accepts more output again. */
  public abstract void onWritable();

  /** Called before the codec resets the stream, because the peer has violated the protocol. */
  public abstract void onError(String detail);

  public abstract void onClosed();

  public boolean isInputEnded() {
    return receivedTrailers != null;
  }

  /** Returns the number of bytes that were consumed immediately. */
  public int onData(ByteBuf data, boolean endsStream) {
    int consumed = 0;
    if (data.isReadable() && !backlog.isReadable() && acceptsInput()) {
      consumed = data.readableBytes();
      consume(data, consumed);
    } else if (data.isReadable()) {
      if (backlog.capacity() == 0) {
        backlog = link.context().alloc().buffer(data.readableBytes());
      }
      backlog.writeBytes(data);
    }
    if (endsStream) {
      onEnd(Headers.NONE);
    } else {
      flushConsumer();
    }
    return consumed;
  }

  public void onEnd(Headers trailers) {
    receivedTrailers = trailers;
    link.resources.memory().mayGrow(trailers.headBytes());
    deliver();
  }

  /** Passes on the backlog and the end of the stream, as far as the consumer accepts them. */
  public void deliver() {
    if (backlog.isReadable() && acceptsInput()) {
      ByteBuf waiting = takeBacklog();
      int length = waiting.readableBytes();
      try {
        consume(waiting, length);
        link.decoder().flowController().consumeBytes(stream, length);
        link.scheduleFlush();
      } catch (Http2Exception e) {
        link.onError(link.context(), false, e);
      } finally {
        waiting.release();
      }
    }
    if (receivedTrailers != null && !backlog.isReadable() && acceptsInput()) {
      consumeEnd(receivedTrailers);
    } else {
      flushConsumer();
    }
  }

  private ByteBuf takeBacklog() {
    ByteBuf taken = backlog;
    backlog = Unpooled.EMPTY_BUFFER;
    return taken;
  }

  public void discardBacklog() {
    takeBacklog().release();
  }

  /** Returns the memory of the bytes that wait in either direction. */
  public long heldBytes() {
    return (long) backlog.capacity()
        + unsentBytes
        + (receivedTrailers == null ? 0 : receivedTrailers.headBytes());
  }

  public boolean isWritable() {
    return unsentBytes < MAX_UNSENT_BYTES;
  }

  private boolean canWrite() {
    return !isOutputEnded && stream.state() != Http2Stream.State.CLOSED && !stream.isResetSent();
  }

  public void writeHeaders(Http2Headers block, boolean endsStream) {
    if (canWrite()) {
      isOutputEnded = endsStream;
      track(
          link.encoder()
              .writeHeaders(
                  link.context(), stream.id(), block, 0, endsStream, link.context().newPromise()),
          (int) Http2Fields.listSize(block));
    }
  }

  public void writeBody(ByteBuf input, int length) {
    if (canWrite()) {

      writeData(link.resources.buffers().take(link.context().alloc(), input, length), false);
    } else {
      input.skipBytes(length);
    }
  }

  private void writeData(ByteBuf data, boolean endsStream) {
    int length = data.readableBytes();
    isOutputEnded = endsStream;
    track(
        link.encoder()
            .writeData(
                link.context(), stream.id(), data, 0, endsStream, link.context().newPromise()),
        length);
  }

  private void track(ChannelFuture write, int dataBytes) {
    int length = dataBytes + WRITE_OVERHEAD_BYTES;
    link.resources.memory().mayGrow(WRITE_OVERHEAD_BYTES);
    lastWrite = write;
    unsentBytes += length;
    write.addListener(sent -> {
      boolean wasWritable = isWritable();
      unsentBytes -= length;
      if (!wasWritable && isWritable()) {
        link.resources.eventLoop().execute(this::onWritable); // not from within the codec's flush
      }
    });
    link.scheduleFlush();
  }

  /** Ends the output, with the trailers that may be passed on. */
  public void endOutput(Headers trailers) {
    if (canWrite()) {
      HeadBytes lines = link.lines();
      trailers.copyTrailers(lines);
      if (lines.length() == 0) {
        writeData(Unpooled.EMPTY_BUFFER, true);
      } else {
        writeHeaders(Http2Fields.add(new DefaultHttp2Headers(false), lines), true);
      }
    }
  }

  /** Runs an action after the output so far has been sent. */
  public void afterOutput(Runnable action) {
    Objects.requireNonNull(lastWrite)
        .addListener(sent -> link.resources.eventLoop().execute(action));
  }

  /** Does nothing: each write schedules a flush. */
  public void flush() {}

  public void sendReset(Http2Error error) {
    discardBacklog();
    if (stream.state() != Http2Stream.State.CLOSED) {
      ChannelFuture _ =
          link.resetStream(link.context(), stream.id(), error.code(), link.context().newPromise());
      link.scheduleFlush();
    }
  }
}

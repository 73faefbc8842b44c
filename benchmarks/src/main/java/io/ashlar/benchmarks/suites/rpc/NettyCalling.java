package io.ashlar.benchmarks.suites.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The physical limit: Netty returns the bytes, without a protocol. Messages are as long as they are
 * expected to be, responses come in the order of the calls, and both sides flush once for each
 * read.
 */
public final class NettyCalling implements Calling {
  private final byte[] message = Calling.payload();
  private final Client client = new Client();
  private final NettyPair pair =
      new NettyPair(() -> new ChannelHandler[] {new Echo()}, () -> new ChannelHandler[] {client});
  private final Channel channel = pair.client();

  /** Called by name. */
  public NettyCalling() {}

  /** Returns all bytes. */
  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ChannelFuture unused = context.write(bytes, context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }
  }

  /**
   * Divides the bytes into responses. Belongs to its event loop. A read ends between two responses,
   * because each write is whole messages and all calls in flight fit into one buffer.
   */
  private static final class Client extends ChannelInboundHandlerAdapter {
    private final ArrayDeque<Consumer<byte[]>> waiting = new ArrayDeque<>();
    private @Nullable ByteBuf batch;
    private boolean reading;

    void send(Channel channel, byte[] message, Consumer<byte[]> callback) {
      waiting.add(callback);
      if (batch == null) {
        batch = channel.alloc().directBuffer(1 << 14);
      }
      batch.writeBytes(message);
      if (!reading) {
        flush(channel);
      }
    }

    private void flush(Channel channel) {
      if (batch != null) {
        ChannelFuture unused = channel.writeAndFlush(batch, channel.voidPromise());
        batch = null;
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      reading = true;
      ByteBuf bytes = (ByteBuf) message;
      while (bytes.isReadable()) {
        waiting.remove().accept(ByteBufUtil.getBytes(bytes.readSlice(SIZE)));
      }
      bytes.release();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      reading = false;
      flush(context.channel());
    }
  }

  @Override
  public void call(Consumer<byte[]> callback) {
    if (channel.eventLoop().inEventLoop()) {
      client.send(channel, message, callback);
    } else {
      channel.eventLoop().execute(() -> client.send(channel, message, callback));
    }
  }

  @Override
  public void close() {
    pair.close();
  }
}

package io.ashlar.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request in plain HTTP on a port with TLS, for probes that have no certificate. It sits
 * in front of the TLS handler, and never passes such bytes on: the connection does not open. The
 * timeout of the TLS handshake bounds its duration.
 */
final class PlainHttp extends ChannelInboundHandlerAdapter {
  private static final int MAX_REQUEST_BYTES = 16_384;

  private final HandlerFactory.HttpResponder responder;
  private @Nullable ByteBuffer request;
  private boolean isAnswered;

  PlainHttp(HandlerFactory.HttpResponder responder) {
    this.responder = responder;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (request == null) {
      int first = bytes.isReadable() ? bytes.getByte(bytes.readerIndex()) : 0;
      // Only GET and HEAD are served. A TLS record never begins with either letter.
      if (first != 'G' && first != 'H') {
        context.pipeline().remove(this);
        context.fireChannelRead(message);
        return;
      }
      request = ByteBuffer.allocate(MAX_REQUEST_BYTES);
    }
    request.put(
        ByteBufUtil.getBytes(
            bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), request.remaining())));
    bytes.release();
    byte[] response = isAnswered ? null : responder.respond(request.duplicate().flip());
    if (response != null) {
      isAnswered = true;
      ChannelFuture _ =
          context
              .writeAndFlush(Unpooled.wrappedBuffer(response))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyDecoder;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 connection to a server. It serves one request at a time, and waits in its pool
 * between them. Confined to its event loop.
 *
 * <p>Two kinds of requests can change how the server treats the rest of the connection, which is
 * therefore closed after their response. With Negotiate, a server may authenticate the connection
 * instead of the request. After a proposal to upgrade, it may have stopped parsing HTTP, even if it
 * has declined.
 */
final class Http1ServerConnection extends ChannelInboundHandlerAdapter implements ServerStream {
  private static final Pattern CONNECTION_AUTH =
      Pattern.compile("(?i)(^|,)\\s*(Negotiate|Kerberos)\\b");

  private final ServerPool pool;
  private final MessageChannel channel;
  private final HeadScanner scanner = new HeadScanner(true);
  private ByteBuf input = Unpooled.EMPTY_BUFFER;
  private boolean closesAfterResponse;

  // The current request.
  private @Nullable Requester requester;
  private boolean chunksRequest;
  private boolean isRequestSent;
  private @Nullable ResponseHead response;
  private @Nullable BodyDecoder body;

  /** The error of the connection, or null. */
  private @Nullable Throwable error;

  /** Whether the server has ended its data without an error. */
  private boolean isInputEnded;

  private boolean isOutputEnded;

  /** When the connection became idle, in nanoseconds. Set by the pool. */
  long idleSince;

  Http1ServerConnection(ServerPool pool, MessageChannel channel) {
    this.pool = pool;
    this.channel = channel;
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  /** Writes the head of a request. */
  void begin(Requester next, boolean isReused) {
    RequestHead request = next.request();
    requester = next;
    chunksRequest = request.body().is(BodyLength.Kind.CHUNKED);
    isRequestSent = false;
    closesAfterResponse = request.upgrade() != null || authenticatesConnection(request);
    String authority = pool.connector().authority(next);
    HeadBytes out =
        channel
            .head()
            .text(request.method())
            .text(" ")
            .text(next.target())
            .text(" HTTP/1.1\r\n")
            .field("Host", authority);
    next.writeRequestFields(out, authority);
    request.body().writeLength(out);
    if (chunksRequest) {
      out.text("Transfer-Encoding: chunked\r\n");
    }
    String upgrade = request.upgrade();
    if (upgrade != null) {
      out.field("Connection", "Upgrade").field("Upgrade", upgrade);
    }
    channel.write(out.text("\r\n"));
    next.onConnected(this, isReused);
    channel.read();
  }

  private static boolean authenticatesConnection(RequestHead request) {
    String authorization = request.headers().get(HeaderName.AUTHORIZATION);
    return authorization != null && CONNECTION_AUTH.matcher(authorization).find();
  }

  @Override
  public long heldBytes() {
    return input.capacity() + channel.heldBytes();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void writeBody(ByteBuf part, int length) {
    channel.writeBody(part, length, chunksRequest);
  }

  @Override
  public void end(Headers trailers) {
    if (chunksRequest) {
      channel.writeLastChunk(trailers);
    }
    chunksRequest = false; // The bytes of a tunnel may follow.
    isRequestSent = true;
    channel.flush();
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public void shutdownOutput() {
    channel.shutdownOutput();
  }

  @Override
  public void resumeResponse() {
    channel.read();
  }

  @Override
  public void abort() {
    requester = null;
    channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (requester == null) {
      // Nothing was requested. A later client would take these bytes for its response.
      bytes.release();
      channel.close();
      return;
    }
    input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), input, bytes);
    try {
      boolean progress = true;
      while (progress && requester != null) {
        progress = body == null ? readHead(requester) : readBody(requester, body);
      }
    } catch (MalformedMessageException e) {
      Requester current = requester;
      abort();
      if (current != null) {
        current.onFailure(Cause.INVALID_RESPONSE, String.valueOf(e.getMessage()));
      }
    }
  }

  private boolean readHead(Requester current) throws MalformedMessageException {
    // Fail early unless the input begins with the H of "HTTP/" or with an empty line.
    if (input.isReadable() && "H\r\n".indexOf(input.getByte(input.readerIndex())) < 0) {
      throw new MalformedMessageException(
          502, "not an HTTP/1.1 response; check the options protocol and tls");
    }
    int length = scanner.scan(input);
    if (length < 0) {
      return false;
    }
    byte[] bytes = new byte[length];
    input.readBytes(bytes);
    ResponseHead head = HeadParser.response(bytes);
    if (head.isInterim()) {
      current.onInterim(head);
      return true;
    }
    boolean isTunnel = head.status() == 101;
    if (isTunnel
        && (current.request().upgrade() == null || head.headers().count(HeaderName.UPGRADE) == 0)) {
      throw new MalformedMessageException(
          502, "status 101 without an Upgrade header in the request or in the response");
    }
    if (isTunnel) {
      channel.allowHalfClosure();
    }
    BodyLength declared = isTunnel ? BodyLength.UNTIL_CLOSE : head.body(current.request().method());
    response = head;
    body = BodyDecoder.ofResponse(declared);
    current.onHead(head, declared);
    return true;
  }

  private boolean readBody(Requester current, BodyDecoder decoder)
      throws MalformedMessageException {
    int length = decoder.next(input);
    if (length > 0) {
      current.onBody(input, length);
      return true;
    }
    if (decoder.isDone()) {
      boolean isReusable =
          Objects.requireNonNull(response).keepAlive()
              && error == null
              && !input.isReadable()
              && isRequestSent;
      requester = null;
      response = null;
      body = null;
      // Release the connection before ending the response, because the client's next request may
      // follow immediately and could reuse it.
      if (!isReusable || closesAfterResponse) {
        channel.close();
      } else {
        pool.release(this);
      }
      current.onEnd(decoder.trailers());
    }
    return false;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    input = channel.rest(input);
    if (requester != null) {
      requester.flushResponse();
    }
    // An idle connection is read to notice when the server closes it.
    if (requester == null || requester.acceptsResponse()) {
      channel.read();
    }
  }

  /**
   * The end of the server's data closes the connection, unless a tunnel still carries data to it.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelOutputShutdownEvent) {
      isOutputEnded = true;
      if (isInputEnded) {
        channel.close();
      }
    } else if (MessageChannel.isEndOfInput(event) && !isInputEnded) {
      isInputEnded = error == null;
      boolean isTunnel = response != null && response.status() == 101;
      if (requester != null && isTunnel && isInputEnded && !isOutputEnded) {
        requester.onTunnelOutputEnd();
      } else {
        channel.close();
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (requester != null && channel.isWritable()) {
      requester.onServerWritable();
    }
  }

  /**
   * After an error while writing, Netty only ends the output. The input may still have a response:
   * a server may reject a large body with status 413, and close the connection without reading it.
   * After an error while reading, Netty closes the connection.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    error = failure;
    if (!(failure instanceof IOException)) {
      channel.fail(failure);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    pool.onClosed(this);
    channel.release();
    input.release();
    input = Unpooled.EMPTY_BUFFER;
    Requester current = requester;
    requester = null;
    if (current != null) {
      // A server that rejects a body without reading it resets the connection after its response.
      boolean isExpected =
          error == null
              || isInputEnded
              || (response != null
                  && response.status() >= 400
                  && !current.request().body().isEmpty());
      if (isExpected && body != null && body.endsWithConnection()) {
        current.onEnd(body.trailers());
      } else {
        current.onFailure(
            Cause.SERVER_CLOSED,
            error == null ? "connection closed" : MessageChannel.describe(error));
      }
    }
  }
}

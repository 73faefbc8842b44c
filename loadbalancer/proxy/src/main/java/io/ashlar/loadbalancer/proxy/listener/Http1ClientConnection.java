package io.ashlar.loadbalancer.proxy.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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
import io.ashlar.loadbalancer.proxy.relay.ClientStream;
import io.ashlar.loadbalancer.proxy.relay.Exchange;
import io.ashlar.loadbalancer.proxy.relay.ProxyLoop;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 connection of a client. Requests are served one after the other, so responses keep
 * their order. Pipelined requests wait in the input. Confined to its event loop.
 */
final class Http1ClientConnection extends ChannelInboundHandlerAdapter
    implements ClientStream, ClientSession.Protocol {
  /** While a request is served, reading pauses at this size. */
  private static final int MAX_WAITING_BYTES = 16 * 1024;

  /** The part of HTTP/2's connection preface that looks like a head. */
  private static final byte[] HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\n".getBytes(ISO_8859_1);

  private final ClientSession session;
  private final ProxyLoop loop;
  private final MessageChannel channel;
  private final HeadScanner scanner = new HeadScanner(false);
  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  // The current request.
  private @Nullable Exchange exchange;
  private BodyDecoder requestBody = BodyDecoder.ofRequest(BodyLength.NONE);
  private boolean chunksResponse;
  private boolean closesAfterResponse;

  private boolean isFirstRequest = true;

  /** Whether the time limit for the next head is running. Empty lines must not restart it. */
  private boolean isReadingHead;

  /** Whether the client of a tunnel has closed its sending direction. */
  private boolean isInputEnded;

  /**
   * Whether {@link #advance} is running. Without this guard, it would recurse for each pipelined
   * request that completes immediately.
   */
  private boolean isAdvancing;

  /** The deadline for the idle period or for the next head. It applies between requests. */
  private long deadline;

  Http1ClientConnection(ClientSession session) {
    this.session = session;
    this.loop = session.loop();
    this.channel = new MessageChannel(session.socket(), loop.resources().buffers());
    this.deadline = loop.deadline(loop.timeouts().headNanos());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (session.isLingering()) {
      ((ByteBuf) message).release();
      session.onDiscardedInput();
      return;
    }

    input =
        ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), input, (ByteBuf) message);
    advance();
    if (!isReadingHead && exchange == null && input.isReadable()) {
      isReadingHead = true;
      deadline =
          loop.deadline(
              loop.timeouts().headNanos()); // for the whole head, however slowly it arrives
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    input = channel.rest(input);
    readMore();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (MessageChannel.isEndOfInput(event)) {
      isInputEnded = true;
      advance();
    }
  }

  /** Reads unless enough input is waiting. A pending read also notices when the client leaves. */
  private void readMore() {
    if (session.isLingering()
        || input.readableBytes() < MAX_WAITING_BYTES
        || (exchange == null ? channel.isWritable() : exchange.acceptsRequest())) {
      channel.read();
    }
  }

  /** Consumes the input as far as possible. */
  private void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    try {
      boolean progress = true;
      while (progress && !session.isLingering() && channel.isOpen()) {
        progress = exchange == null ? channel.isWritable() && readHead() : readBody(exchange);
      }
    } finally {
      isAdvancing = false;
    }
  }

  private boolean readHead() {
    byte[] head = null;
    RequestHead request;
    try {
      int length = scanner.scan(input);
      if (length < 0) {
        return false;
      }
      head = new byte[length];
      input.readBytes(head);
      if (isFirstRequest && session.acceptsCleartextHttp2() && Arrays.equals(head, HTTP2_PREFACE)) {
        switchToHttp2();
        return false;
      }
      request = HeadParser.request(head);
    } catch (MalformedMessageException e) {
      open(head == null ? unparsedInput() : RequestHead.unparsed(head)).onMalformedRequest(e);
      return false;
    }
    open(request).begin(session.admission());
    return true;
  }

  private RequestHead unparsedInput() {
    return RequestHead.unparsed(
        ByteBufUtil.getBytes(
            input,
            input.readerIndex(),
            Math.min(input.readableBytes(), RequestHead.MAX_LOGGED_BYTES)));
  }

  private Exchange open(RequestHead request) {
    Exchange next = new Exchange(this, request);
    exchange = next;
    requestBody = BodyDecoder.ofRequest(request.body());
    isFirstRequest = false;
    isReadingHead = false;
    return next;
  }

  private void switchToHttp2() {
    ByteBuf received =
        session.socket().alloc().buffer().writeBytes(HTTP2_PREFACE).writeBytes(input);
    releaseInput();
    session.socket().pipeline().remove(this);
    session.useHttp2();
    session.socket().pipeline().fireChannelRead(received);
  }

  /** Passes on a part of the body, or of a tunnel. Returns whether the input may have more. */
  private boolean readBody(Exchange current) {
    if (current.acceptsRequest()) {
      boolean isRaw = current.isTunnel() && current.isRequestSent();
      try {
        int length = isRaw ? input.readableBytes() : requestBody.next(input);
        if (length > 0) {
          current.onRequestBody(input, length);
          return true;
        }
        if (isRaw && isInputEnded) {
          current.onTunnelInputEnd();
        } else if (!isRaw && requestBody.isDone()) {
          current.onRequestEnd(requestBody.trailers());
          return true;
        }
      } catch (MalformedMessageException e) {
        current.onMalformedRequest(e);
        return false;
      }
    }
    current.flushRequest();
    return current.acceptsRequest()
        && current.isTunnel()
        && current.isRequestSent()
        && input.isReadable();
  }

  @Override
  public ClientSession session() {
    return session;
  }

  @Override
  public String protocol() {
    return exchange == null || exchange.request().isHttp11() ? "HTTP/1.1" : "HTTP/1.0";
  }

  @Override
  public boolean isMultiplexed() {
    return false;
  }

  @Override
  public void resumeRequest() {
    advance();
    if (!isAdvancing && !input.isReadable()) {
      releaseInput(); // There may be no further read that would release the buffer.
    }
    readMore();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void writeHead(ResponseHead head, BodyLength body, boolean isLast) {
    Exchange current = Objects.requireNonNull(exchange);
    RequestHead request = current.request();
    if (head.isInterim() && !request.isHttp11()) {
      return;
    }
    HeadBytes out =
        channel
            .head()
            .text("HTTP/1.1 ")
            .number(head.status())
            .text(" ")
            .text(head.reason())
            .text("\r\n");
    current.writeResponseFields(out, head, body);
    if (head.status() == 101) {
      chunksResponse = false;
      closesAfterResponse = true;
      // In a tunnel, the client's half-close must not discard data that is still in transit.
      session.socket().config().setAllowHalfClosure(requestBody.isDone());
      out.field("Connection", "Upgrade")
          .field("Upgrade", String.valueOf(head.headers().get(HeaderName.UPGRADE)));
    } else if (!head.isInterim()) {
      chunksResponse = !body.isKnown() && request.isHttp11();
      closesAfterResponse =
          isLast
              || !request.keepAlive()
              || !requestBody.isDone()
              || (!body.isKnown() && !chunksResponse)
              || loop.context().isDraining();
      if (chunksResponse) {
        out.text("Transfer-Encoding: chunked\r\n");
      }
      if (closesAfterResponse || !request.isHttp11()) {
        out.field("Connection", closesAfterResponse ? "close" : "keep-alive");
      }
    }
    if (!body.isKnown() && !chunksResponse) {
      session.resetUnlessCompleted();
    }
    channel.write(out.text("\r\n"));
  }

  @Override
  public void writeBody(ByteBuf part, int length) {
    channel.writeBody(part, length, chunksResponse);
  }

  @Override
  public void end(Headers trailers) {
    if (chunksResponse) {
      channel.writeLastChunk(trailers);
    }
    channel.flush();
    exchange = null;
    // An idle connection must not keep the trailers of its last request.
    requestBody = BodyDecoder.ofRequest(BodyLength.NONE);
    if (closesAfterResponse) {
      session.linger();
    } else {
      isReadingHead = input.isReadable();
      deadline =
          loop.deadline(isReadingHead ? loop.timeouts().headNanos() : loop.timeouts().idleNanos());
      resumeRequest();
    }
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
  public void reset() {
    exchange = null;
    channel.release();
    session.reset();
  }

  @Override
  public void check(long now) {
    if (exchange != null) {
      exchange.check(now);
    } else if (now - deadline >= 0 && input.isReadable() && channel.isWritable()) {
      open(unparsedInput()).reject(Cause.REQUEST_TIMEOUT, "");
    } else if (channel.isSending()) {
      if (now - deadline >= 0) {
        session.linger(); // The rest of the last response still has the usual time limit.
      }
    } else if (now - deadline >= 0 || (isDrained(now) && !input.isReadable())) {
      channel.close();
    }
  }

  /** Returns whether the proxy is stopping, and waits for no further request here. */
  private boolean isDrained(long now) {
    return isFirstRequest ? session.isTooLateForFirstRequest(now) : loop.context().isDraining();
  }

  @Override
  public void cancel(Cause cause) {
    Exchange current = exchange;
    if (current != null) {
      current.cancel(cause, "");
      exchange = null;
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      if (exchange == null) {
        resumeRequest();
      } else {
        exchange.onClientWritable();
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    channel.fail(failure);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    releaseMemory();
    cancel(Cause.CLIENT_CLOSED);
  }

  @Override
  public long heldBytes() {
    return (long) input.capacity()
        + requestBody.trailers().headBytes()
        + (exchange == null ? 0 : exchange.heldBytes());
  }

  @Override
  public void releaseMemory() {
    channel.release();
    releaseInput();
  }

  private void releaseInput() {
    input.release();
    input = Unpooled.EMPTY_BUFFER;
  }
}

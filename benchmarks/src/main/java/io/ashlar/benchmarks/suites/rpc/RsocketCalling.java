package io.ashlar.benchmarks.suites.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.SocketAcceptor;
import io.rsocket.core.RSocketConnector;
import io.rsocket.core.RSocketServer;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.transport.netty.server.CloseableChannel;
import io.rsocket.transport.netty.server.TcpServerTransport;
import io.rsocket.util.ByteBufPayload;
import java.util.Objects;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/** RSocket over TCP with payloads that are not copied. */
public final class RsocketCalling implements Calling {
  private final byte[] message = Calling.payload();
  private final CloseableChannel server;
  private final RSocket client;

  /** Called by name. */
  public RsocketCalling() {
    server =
        RSocketServer.create(SocketAcceptor.forRequestResponse(Mono::just))
            .payloadDecoder(PayloadDecoder.ZERO_COPY)
            .bindNow(TcpServerTransport.create("localhost", 0));
    client =
        Objects.requireNonNull(
            RSocketConnector.create()
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .connect(TcpClientTransport.create("localhost", server.address().getPort()))
                .block());
  }

  private Mono<byte[]> request() {
    return client.requestResponse(ByteBufPayload.create(message)).map(RsocketCalling::bytes);
  }

  private static byte[] bytes(Payload payload) {
    ByteBuf data = payload.sliceData();
    byte[] bytes = ByteBufUtil.getBytes(data);
    payload.release();
    return bytes;
  }

  @Override
  public void call(Consumer<byte[]> callback) {
    var unused = request().subscribe(callback);
  }

  @Override
  public byte[] callAndWait() {
    return Objects.requireNonNull(request().block());
  }

  @Override
  public void close() {
    client.dispose();
    server.dispose();
  }
}

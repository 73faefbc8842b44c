package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.conventions.NettyLeaks;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** gRPC-Java on both sides of the proxy. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class GrpcTest {
  private static final Metadata.Key<String> REASON =
      Metadata.Key.of("reason", Metadata.ASCII_STRING_MARSHALLER);

  static MethodDescriptor<String, String> method(MethodType type) {
    MethodDescriptor.Marshaller<String> strings =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
          }

          @Override
          public String parse(InputStream stream) {
            return new Scanner(stream, UTF_8).tokens().findFirst().orElse("");
          }
        };
    return MethodDescriptor.newBuilder(strings, strings)
        .setType(type)
        .setFullMethodName("Echo/" + type)
        .build();
  }

  private static StreamObserver<String> observer(
      Consumer<String> next, Consumer<Throwable> error, Runnable end) {
    return new StreamObserver<>() {
      @Override
      public void onNext(String value) {
        next.accept(value);
      }

      @Override
      public void onError(Throwable failure) {
        error.accept(failure);
      }

      @Override
      public void onCompleted() {
        end.run();
      }
    };
  }

  @Test
  void passesAllFourModesTrailersAndCancellation() throws Exception {
    MethodDescriptor<String, String> unary = method(MethodType.UNARY);
    MethodDescriptor<String, String> download = method(MethodType.SERVER_STREAMING);
    MethodDescriptor<String, String> upload = method(MethodType.CLIENT_STREAMING);
    MethodDescriptor<String, String> chat = method(MethodType.BIDI_STREAMING);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    ServerCalls.UnaryMethod<String, String> echo =
        (request, out) -> {
          if (request.equals("fail")) {
            Metadata trailers = new Metadata();
            trailers.put(REASON, "sold out");
            out.onError(Status.NOT_FOUND.asException(trailers));
          } else {
            out.onNext(request);
            out.onCompleted();
          }
        };
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder("Echo")
                    .addMethod(unary, ServerCalls.asyncUnaryCall(echo))
                    .addMethod(
                        download,
                        ServerCalls.asyncServerStreamingCall((request, out) -> {
                          out.onNext("first");
                          echo.invoke(request, out);
                        }))
                    .addMethod(
                        upload,
                        ServerCalls.asyncClientStreamingCall(out -> {
                          StringBuilder all = new StringBuilder();
                          return observer(
                              all::append, failure -> {}, () -> echo.invoke(all.toString(), out));
                        }))
                    .addMethod(
                        chat,
                        ServerCalls.asyncBidiStreamingCall(out ->
                            observer(
                                out::onNext, failure -> events.add("cancelled"), out::onCompleted)))
                    .build())
            .build()
            .start();
    try (ReverseProxy proxy =
        Proxies.start(
            "clusters: {a: {endpoints: '127.0.0.1:%d', protocol: http2}}\nroutes: [{cluster: a, timeout: none}]",
            server.getPort())) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", proxy.address().getPort())
              .usePlaintext()
              .build();
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES);
      try {
        assertThat(ClientCalls.blockingUnaryCall(channel, unary, options, "x".repeat(1 << 20)))
            .hasSize(1 << 20);
        Throwable failure =
            catchThrowable(() -> ClientCalls.blockingUnaryCall(channel, unary, options, "fail"));
        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(Status.trailersFromThrowable(failure).get(REASON)).isEqualTo("sold out");
        assertThat(ClientCalls.blockingServerStreamingCall(channel, download, options, "last"))
            .toIterable()
            .containsExactly("first", "last");

        StreamObserver<String> parts =
            ClientCalls.asyncClientStreamingCall(
                channel.newCall(upload, options),
                observer(events::add, error -> events.add(error.toString()), () -> {}));
        parts.onNext("a");
        parts.onNext("b");
        parts.onCompleted();
        assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("ab");

        StreamObserver<String> talk =
            ClientCalls.asyncBidiStreamingCall(
                channel.newCall(chat, options), observer(events::add, error -> {}, () -> {}));
        for (String word : List.of("one", "two")) {
          talk.onNext(word);
          assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(word);
        }
        talk.onError(new IOException("the user has left"));
        assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("cancelled");

        server.shutdownNow().awaitTermination();
        assertThat(
                Status.fromThrowable(
                        catchThrowable(
                            () -> ClientCalls.blockingUnaryCall(channel, unary, options, "x")))
                    .getCode())
            .isEqualTo(Status.Code.UNAVAILABLE);
      } finally {
        channel.shutdownNow();
      }
    } finally {
      server.shutdownNow();
    }
  }
}

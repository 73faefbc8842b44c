package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Attacks a server that has default limits and a heap of 256 MiB. The attackers never read, and
 * each attack tries to make the server hold more than its heap. A bystander without retries is
 * served during an attack on one connection, and after any other attack.
 */
@Tag("long")
@Timeout(600)
@ExtendWith(ChildOutputOnFailure.class)
class HostileClientsTest {
  private static final byte[] NONE = {};

  interface Store {
    int put(byte[] value);

    byte[] get();

    CloseableIterator<byte[]> download();

    CompletableFuture<Void> upload(CloseableIterator<byte[]> chunks);
  }

  @RegisterExtension final Resources resources = new Resources();

  static final class Server implements Store {
    private final byte[] chunk = new byte[1 << 20];

    public static void main(String[] arguments) {
      System.out.println(
          RpcServer.builder()
              .authenticator(call ->
                  "Bearer valid".equals(call.metadata().get("authorization")) ? () -> "ada" : null)
              .service(Store.class, new Server())
              .build()
              .port());
    }

    @Override
    public int put(byte[] value) {
      return value.length;
    }

    @Override
    public byte[] get() {
      return chunk;
    }

    @Override
    public CloseableIterator<byte[]> download() {
      return CloseableIterator.of(Stream.generate(() -> chunk));
    }

    @Override
    public CompletableFuture<Void> upload(CloseableIterator<byte[]> chunks) {
      return new CompletableFuture<>();
    }
  }

  private record Attack(String name, int connections, Consumer<Frames> frames) {}

  private static List<Attack> attacks(String valid) {
    return List.of(
        new Attack(
            "forged tokens",
            10,
            out -> out.repeat(500, each -> each.request("put", "forged", new byte[60_000], 0))),
        new Attack("unfinished valid requests", 70, out -> unfinished(out, valid)),
        new Attack(
            "unread responses",
            4,
            out -> out.repeat(100, each -> each.request("get", valid, NONE, 0))),
        new Attack(
            "unread responses on one connection",
            1,
            out -> out.repeat(400, each -> each.request("get", valid, NONE, 0))),
        new Attack(
            "unread downloads",
            1,
            out -> out.repeat(400, each -> each.request("download", valid, NONE, 0))),
        new Attack(
            "unread downloads on many connections",
            300,
            out -> out.request("download", valid, NONE, 0)),
        new Attack(
            "unconsumed uploads",
            17,
            out ->
                out.repeat(
                    1_000,
                    each ->
                        each.request("upload", valid, NONE, 0)
                            .frame(FrameLayout.MESSAGES, 0, new byte[16 << 10]))));
  }

  private static void unfinished(Frames out, String token) {
    out.request("put", token, NONE, 4 << 20)
        .repeat(
            63, each -> each.frame(FrameLayout.DATA, FrameLayout.MORE, new byte[Frames.FRAGMENT]));
  }

  @Test
  void serverOutlastsEveryAttack() throws Exception {
    String token = "valid";
    ChildJvm server =
        resources.closing(
            ChildJvm.builder(Server.class)
                .jvmArguments("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
                .timeLimit(Duration.ofMinutes(10))
                .start());
    int port = Integer.parseInt(server.awaitAcknowledged(1).get(0));
    RpcClientBuilder bystanders =
        RpcClient.builder()
            .address("localhost", port)
            .timeout(Duration.ofMinutes(1))
            .retry(retry -> retry.maxAttempts(1))
            .interceptor(call ->
                call.setMetadata(Metadata.empty().with("authorization", "Bearer " + token)));
    Store bystander = resources.closing(bystanders.build()).service(Store.class);
    bystander.put(NONE);

    for (Attack attack : attacks(token)) {
      List<Socket> sockets = new ArrayList<>();
      AtomicLong sent = launch(attack, port, sockets);
      // The attack is over when the server has taken none of its bytes during twenty calls.
      for (long before = -1; before != sent.get(); ) {
        before = sent.get();
        for (int i = 0; i < 20; i++) {
          Throwable failure = catchThrowable(() -> bystander.put(new byte[200_000]));
          if (failure != null) {
            assertThat(attack.connections).as("%s: %s", attack.name, failure).isGreaterThan(1);
            assertThat(failure).hasMessageContaining("maxBufferedBytes");
          }
        }
      }
      for (Socket socket : sockets) {
        socket.close();
      }
      await(attack.name)
          .atMost(Duration.ofMinutes(1))
          .ignoreException(RpcException.class)
          .until(() -> bystander.put(new byte[4_000_000]) > 0);
    }
    server.requireAlive();
  }

  /** Returns the number of bytes sent so far. */
  private AtomicLong launch(Attack attack, int port, List<Socket> sockets) throws IOException {
    Frames frames = new Frames(Store.class);
    attack.frames.accept(frames);
    byte[] bytes = frames.toBytes();
    AtomicLong sent = new AtomicLong();
    for (int i = 0; i < attack.connections; i++) {
      sockets.add(resources.closing(new Socket("localhost", port)));
      OutputStream out = sockets.get(i).getOutputStream();
      new Thread(
              new FutureTask<>(() -> {
                for (int from = 0; from < bytes.length; from += Frames.FRAGMENT) {
                  int length = Math.min(Frames.FRAGMENT, bytes.length - from);
                  out.write(bytes, from, length);
                  sent.addAndGet(length);
                }
                return null;
              }))
          .start();
    }
    return sent;
  }
}

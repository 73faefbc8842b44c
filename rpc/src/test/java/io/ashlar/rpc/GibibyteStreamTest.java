package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Flow control bounds the memory of both sides, whatever the length of a stream. */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class GibibyteStreamTest {
  private static final int CHUNK = 16 << 10;
  private static final String[] SMALL = {
    "-Xmx64m",
    "-XX:MaxDirectMemorySize=64m",
    "-XX:+ExitOnOutOfMemoryError",
    "-XX:TieredStopAtLevel=1"
  };

  interface Download {
    CloseableIterator<ByteChunk> read(int chunks);
  }

  @SuppressWarnings("ArrayRecordComponent")
  record ByteChunk(int number, byte[] bytes) {}

  @Test
  void slowReaderGetsOneGibibyteWithHeapsOf64Mebibytes() {
    Duration limit = Duration.ofMinutes(5);
    try (ChildJvm server =
            ChildJvm.builder(Server.class).jvmArguments(SMALL).timeLimit(limit).start();
        ChildJvm client =
            ChildJvm.builder(Reader.class)
                .jvmArguments(SMALL)
                .arguments(server.awaitAcknowledged(1).get(0))
                .timeLimit(limit)
                .start()) {
      assertThat(client.awaitAcknowledged(1)).containsExactly((1L << 30) + " bytes");
      assertThat(server.isAlive()).isTrue();
    }
  }

  static final class Server {
    public static void main(String[] arguments) {
      Download download =
          chunks ->
              CloseableIterator.of(
                  IntStream.range(0, chunks).mapToObj(i -> new ByteChunk(i, new byte[CHUNK])));
      System.out.println(RpcServer.builder().service(Download.class, download).build().port());
    }
  }

  /** Pauses after each 32 MiB for longer than the server needs to produce a heap of messages. */
  static final class Reader {
    public static void main(String[] arguments) {
      try (RpcClient client =
              RpcClient.builder()
                  .address("localhost", Integer.parseInt(arguments[0]))
                  .timeout(Duration.ofMinutes(1))
                  .build();
          CloseableIterator<ByteChunk> chunks =
              client.service(Download.class).read((1 << 30) / CHUNK)) {
        long bytes = 0;
        for (int i = 0; chunks.hasNext(); i++) {
          ByteChunk chunk = chunks.next();
          bytes += chunk.number() == i ? chunk.bytes().length : 0;
          if (i % 2_048 == 0) {
            new CompletableFuture<>().completeOnTimeout("", 100, TimeUnit.MILLISECONDS).join();
          }
        }
        System.out.println(bytes + " bytes");
      }
    }
  }
}

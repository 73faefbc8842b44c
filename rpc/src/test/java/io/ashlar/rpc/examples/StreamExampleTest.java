package io.ashlar.rpc.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams from the server, from the client, and in both directions. */
@Timeout(60)
class StreamExampleTest {
  // snippet: streams
  interface Reports {
    CloseableIterator<String> lines(int count);

    long upload(String name, CloseableIterator<byte[]> chunks);

    CloseableIterator<String> chat(CloseableIterator<String> messages);
  }

  // end

  static final class Archive implements Reports {
    // snippet: produce
    @Override
    public CloseableIterator<String> lines(int count) {
      return CloseableIterator.of(IntStream.range(0, count).mapToObj(i -> "line " + i));
    }

    // end

    @Override
    public long upload(String name, CloseableIterator<byte[]> chunks) {
      long size = 0;
      while (chunks.hasNext()) {
        size += chunks.next().length;
      }
      return size;
    }

    @Override
    public CloseableIterator<String> chat(CloseableIterator<String> messages) {
      return messages;
    }
  }

  private final RpcServer server =
      RpcServer.builder().service(Reports.class, new Archive()).build();
  private final RpcClient client =
      RpcClient.builder()
          .address("localhost", server.port())
          .timeout(Duration.ofMinutes(1))
          .build();
  private final Reports reports = client.service(Reports.class);

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void serverStreamsItsResult() {
    List<String> received = new ArrayList<>();

    // snippet: consume
    try (CloseableIterator<String> lines = reports.lines(100_000)) {
      lines.forEachRemaining(received::add);
    }
    // end

    assertThat(received).hasSize(100_000).startsWith("line 0").endsWith("line 99999");
  }

  @Test
  void clientStreamsAnArgument() {
    Stream<byte[]> chunks = Stream.of(0, 10, 3_000_000, 20).map(byte[]::new);

    assertThat(reports.upload("backup", CloseableIterator.of(chunks))).isEqualTo(3_000_030);
  }

  @Test
  void bothSidesStreamAtTheSameTime() {
    try (CloseableIterator<String> replies =
        reports.chat(CloseableIterator.of(Stream.iterate(1, i -> i + 1).map(i -> "ping " + i)))) {
      assertThat(replies.next()).isEqualTo("ping 1");
      assertThat(replies.next()).isEqualTo("ping 2");
    }
  }
}

package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The streams of the README. */
@Timeout(60)
class StreamExampleTest {
  // snippet: streams
  interface Reports {
    CloseableIterator<String> lines(int count);

    long upload(String name, CloseableIterator<byte[]> chunks);

    Flow.Publisher<String> chat(Flow.Publisher<String> messages);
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
    public Flow.Publisher<String> chat(Flow.Publisher<String> messages) {
      return messages;
    }
  }

  @RegisterExtension final Resources resources = new Resources();
  private final RpcServer server =
      resources.closing(RpcServer.builder().service(Reports.class, new Archive()).build());
  private final Reports reports =
      resources.closing(clientOf(server).build()).service(Reports.class);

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
    SubmissionPublisher<String> mine = new SubmissionPublisher<>();
    Collector<String> theirs = Collector.of(reports.chat(mine), Long.MAX_VALUE);

    mine.submit("hello");
    await().until(() -> theirs.messages.contains("hello"));
    mine.submit("bye");
    mine.close();

    assertThat(theirs.end.join()).containsExactly("hello", "bye");
  }
}

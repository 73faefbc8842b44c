package io.ashlar.examples.microblog.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.platform.Notice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EdgeTest {
  @Test
  void requestsCollapseIntoOneUntilAPurge() throws InterruptedException {
    AtomicInteger fetches = new AtomicInteger();
    CompletableFuture<byte[]> slow = new CompletableFuture<>();
    Edge edge =
        new Edge((hash, size) -> {
          fetches.incrementAndGet();
          return slow.join();
        });
    List<Thread> readers =
        Stream.generate(() -> new Thread(() -> edge.get("cat", ImageSize.SMALL)))
            .limit(10)
            .toList();

    readers.forEach(Thread::start);
    Waits.until(
        "all readers wait",
        () -> readers.stream().allMatch(reader -> reader.getState().name().endsWith("WAITING")));
    slow.complete(new byte[1]);
    for (Thread reader : readers) {
      reader.join();
    }

    edge.onNotice(Notice.of(Notice.Kind.IMAGE, "dog"));
    edge.get("cat", ImageSize.SMALL);
    assertThat(fetches).hasValue(1);
    edge.onNotice(Notice.of(Notice.Kind.IMAGE, "cat"));
    edge.get("cat", ImageSize.SMALL);
    assertThat(fetches).hasValue(2);
  }
}

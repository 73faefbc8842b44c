package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

/** The encoder's work is in proportion to an event, and what it remembers is bounded. */
class EncoderCostTest {
  private final JsonLineEncoder encoder = new JsonLineEncoder();

  private record User(long id, String name, String passwordHash) {}

  private static LoggingEvent event(Object argument) {
    return new LoggingEvent(
        "", Logs.context().getLogger("a"), Level.INFO, "loaded {}", null, new Object[] {argument});
  }

  @Test
  void tenTimesAsManySecretsCostAboutTenTimesAsMuch() {
    long _ = allocatedBytesFor(300); // Loads the classes.

    assertThat(allocatedBytesFor(3_000)).isLessThan(15 * allocatedBytesFor(300));
  }

  private long allocatedBytesFor(int count) {
    Random random = new Random(count);
    List<User> users =
        IntStream.range(0, count)
            .mapToObj(i -> new User(i, "ada", "hash-" + random.nextLong() + "x".repeat(i % 50)))
            .toList();
    LoggingEvent event = event(users);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    byte[] line = encoder.encode(event);

    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(new String(line, UTF_8)).contains("passwordHash=***").doesNotContain("hash-");
    return allocated;
  }

  @Test
  void keysFromUsersInputAreNotKeptIndefinitely() {
    List<WeakReference<String>> keys =
        IntStream.range(0, 10_000)
            .mapToObj(i -> {
              String key = "header" + i + "x".repeat(i % 2 * 1_000);
              LoggingEvent next = event("");
              next.addKeyValuePair(new KeyValuePair(key, 1));
              byte[] _ = encoder.encode(next);
              return new WeakReference<>(key);
            })
            .toList();

    System.gc();

    assertThat(keys.stream().map(WeakReference::get).filter(key -> key != null))
        .hasSizeLessThanOrEqualTo(1_024)
        .allMatch(key -> key.length() < 1_000);
    Reference.reachabilityFence(encoder);
  }
}

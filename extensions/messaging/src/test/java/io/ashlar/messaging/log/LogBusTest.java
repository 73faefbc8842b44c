package io.ashlar.messaging.log;

import static io.ashlar.messaging.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.BusContractTest;
import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.KillCycles;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LogBusTest extends BusContractTest {
  @Override
  protected Bus bus() {
    return test.bus();
  }

  @Test
  void topicsMessagesAndCommitsSurviveARestart() {
    Path directory = test.directory();
    try (LogBus bus = LogBus.open(directory)) {
      bus.createTopic(topic, 1);
      bus.send(topic, numbered(0, 2));
      Subscription subscription = bus.subscribe(topic, group);
      receive(subscription, 2);
      subscription.commit();
      subscription.close();
      bus.send(topic, numbered(2, 3));
      assertThatThrownBy(() -> LogBus.open(directory)).isInstanceOf(MessagingException.class);
    }

    LogBus reopened = test.own(LogBus.open(directory));
    reopened.send(topic, numbered(3, 4));

    assertThat(receive(test.own(reopened.subscribe(topic, group)), 2))
        .extracting(Delivery::offset)
        .containsExactly(2L, 3L);
  }

  @Seeds(1)
  void acknowledgedMessagesSurviveAKill(SeededRandom random) {
    Path directory = test.directory();
    ChildJvm.Builder producer =
        ChildJvm.builder(Producer.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(directory.toString(), topic);

    KillCycles.builder(producer, random)
        .cycles(Tier.select(1, 3, 100))
        .acknowledgements(20, 100)
        .build()
        .run(acknowledged -> {
          try (LogBus bus = LogBus.open(directory);
              Subscription subscription = bus.subscribe(topic, group)) {
            int stored = (int) bus.lag(topic, group);
            assertThat(numbers(receive(subscription, stored)))
                .isEqualTo(IntStream.range(0, stored).boxed().toList())
                .map(String::valueOf)
                .containsAll(acknowledged);
          }
        });
  }

  /** Appends numbered messages to one partition forever, and prints each acknowledged number. */
  static final class Producer {
    private Producer() {}

    public static void main(String[] arguments) {
      LogBus bus = LogBus.open(Path.of(arguments[0]));
      String topic = arguments[1];
      bus.createTopic(topic, 1);
      for (int next = (int) bus.lag(topic, "unused"); ; next++) {
        bus.send(topic, numbered(next, next + 1));
        System.out.println(next);
      }
    }
  }

  @Test
  void acknowledgedMessagesSurviveAPowerLoss() {
    CrashFileSystem disk = CrashFileSystem.create();
    LogBus bus = test.own(LogBus.builder(disk.getPath("/bus")).retentionBytes(1 << 20).build());

    bus.send(topic, numbered(0, 50));
    Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new Random(1)).getPath("/bus");

    LogBus recovered = test.own(LogBus.open(image));
    assertThat(numbers(receive(test.own(recovered.subscribe(topic, group)), 50)))
        .hasSize(50)
        .doesNotHaveDuplicates();
  }

  @Test
  void commitBeyondALostTailDoesNotSkipNewMessages() {
    Path directory = test.directory();
    try (LogBus bus = LogBus.builder(directory).partitions(1).build();
        Subscription subscription = bus.subscribe(topic, group)) {
      bus.send(topic, numbered(0, 5));
      receive(subscription, 5);
      subscription.commit();
    }
    File partition = directory.resolve("topics/" + topic + "/0").toFile();
    Fixture.delete(partition);
    assertThatThrownBy(() -> LogBus.open(directory)).hasMessageContaining("is missing: restore it");
    assertThat(partition.mkdir()).isTrue();

    LogBus reopened = test.own(LogBus.open(directory));
    reopened.send(topic, numbered(5, 7));

    assertThat(numbers(receive(test.own(reopened.subscribe(topic, group)), 2)))
        .containsExactly(5, 6);
  }

  @Test
  void retentionBySizeOvertakesASlowGroup() {
    LogBus bus =
        test.own(
            LogBus.builder(test.directory())
                .partitions(1)
                .retentionBytes(8192)
                .durability(Durability.OS_BUFFERED)
                .build());
    Subscription slow = test.own(bus.subscribe(topic, group));
    bus.send(topic, numbered(0, 1));
    receive(slow, 1);

    bus.send(topic, numbered(1, 1000));

    int retained = (int) bus.lag(topic, group);
    assertThat(retained).isBetween(100, 300);
    assertThat(numbers(receive(slow, retained)))
        .isEqualTo(IntStream.range(1000 - retained, 1000).boxed().toList());
  }

  @Test
  void retentionByAgeEmptiesAnIdleTopicAndKeepsItsOffsets() {
    Path directory = test.directory();
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    LogBusBuilder builder =
        LogBus.builder(directory).partitions(1).retention(Duration.ofMillis(5)).clock(now::get);
    try (LogBus bus = builder.build();
        Subscription caughtUp = bus.subscribe(topic, group)) {
      bus.send(topic, numbered(0, 3));
      receive(caughtUp, 3);
      caughtUp.commit();

      now.updateAndGet(time -> time.plusSeconds(1));
      eventually(() -> assertThat(bus.lag(topic, "new")).isZero());
    }

    LogBus reopened = test.own(builder.build());
    reopened.send(topic, numbered(3, 4));
    for (String reader : List.of(group, "new")) {
      assertThat(receive(test.own(reopened.subscribe(topic, reader)), 1))
          .extracting(Delivery::offset)
          .containsExactly(3L);
    }
  }

  @Test
  void catalogIsCompacted() {
    Path directory = test.directory();
    Catalog.Key key = new Catalog.Key("orders", 0, "billing");
    Catalog catalog = new Catalog(directory);
    catalog.opened("orders", List.of(Bookmark.START));
    LongStream.rangeClosed(1, 25_000).forEach(i -> catalog.commit(key, new Bookmark(i, i)));
    catalog.close();

    AtomicInteger records = new AtomicInteger();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            directory, LogOptions.synced(), (a, b, c) -> records.incrementAndGet())) {
      assertThat(log.written()).isPositive();
    }
    Catalog reopened = new Catalog(directory);
    test.own(reopened::close);

    assertThat(records).hasValueLessThan(10_010);
    assertThat(reopened.committed(key).offset()).isEqualTo(25_000);
    assertThat(reopened.topics()).containsEntry("orders", 1);
  }

  @Test
  void rejectsANewerCatalogAndImpossibleOptions() {
    Path directory = test.directory();
    try (WriteAheadLog log =
        WriteAheadLog.open(directory.resolve("catalog"), LogOptions.synced(), (a, b, c) -> {})) {
      log.append("2 topic orders".getBytes(UTF_8));
    }

    assertThatThrownBy(() -> LogBus.open(directory)).hasMessageContaining("has version 2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LogBus.builder(directory).durability(Durability.NONE));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LogBus.builder(directory).retention(Duration.ZERO));
  }

  private Inbox inbox(Bus source) {
    return test.own(
        Inbox.builder(test.database(), source, topic, group).build(String.class, Fixture::record));
  }

  @Test
  @Tag("ci")
  void inboxContinuesAfterARestartButStopsAtALogThatWasTruncatedAndHasGrownAgain() {
    Path directory = test.directory();
    for (int run = 0; run < 2; run++) {
      try (LogBus bus = LogBus.builder(directory).partitions(1).build();
          Inbox inbox = inbox(bus)) {
        bus.send(topic, numbered(run, run + 1));
        eventually(() -> assertThat(inbox.stats().handled()).isEqualTo(1));
      }
    }
    Stream.of(directory.resolve("topics/" + topic + "/0").toFile().listFiles())
        .forEach(Fixture::delete);

    LogBus reopened = test.own(LogBus.open(directory));
    reopened.send(topic, numbered(2, 9));

    awaitStop(inbox(reopened), "truncated below offset 2");
    assertThat(test.effects()).containsExactly("0", "1");
  }

  @Test
  @Tag("ci")
  void inboxStopsAtUnreadDeletedMessagesAndAtAnotherDirectory() {
    LogBus bus =
        test.own(LogBus.builder(test.directory()).partitions(1).retentionBytes(4096).build());
    try (Inbox inbox = inbox(bus)) {
      bus.send(topic, numbered(0, 1));
      eventually(() -> assertThat(inbox.stats().handled()).isEqualTo(1));
    }

    bus.send(topic, numbered(1, 200));
    try (Inbox inbox = inbox(bus)) {
      awaitStop(inbox, "retention has deleted the unread offsets 1 to");
      inbox.resume(0);
      eventually(() -> assertThat(test.effects()).endsWith("199"));
    }

    awaitStop(inbox(bus()), "another directory");
  }

  /** The restored copy is opened as often as the original was, and then grows past the position. */
  @Test
  void positionFromAfterABackupStopsItsPartitionInTheRestoredCopy() {
    CrashFileSystem disk = CrashFileSystem.create();
    try (LogBus bus = LogBus.builder(disk.getPath("/bus")).partitions(1).build()) {
      bus.send(topic, numbered(0, 1));
    }
    Path backup = disk.crash(CrashPolicy.LOSE_UNSYNCED, new Random(1)).getPath("/bus");
    Position position;
    try (LogBus bus = LogBus.open(disk.getPath("/bus"));
        Subscription subscription = bus.subscribe(topic, group)) {
      bus.send(topic, numbered(1, 3));
      position = receive(subscription, 3).get(2).next();
    }
    List<String> reasons = new ArrayList<>();
    PositionStore store =
        new PositionStore() {
          @Override
          public Optional<Position> load(int partition, Position initial) {
            return Optional.of(position);
          }

          @Override
          public void stop(int partition, String reason) {
            reasons.add(reason);
          }
        };

    LogBus restored = test.own(LogBus.open(backup));
    restored.send(topic, numbered(3, 6));

    assertThat(test.own(restored.subscribe(topic, group, store)).poll(Duration.ZERO)).isEmpty();
    assertThat(reasons).containsExactly("the log was truncated below offset 3");
  }

  /** Without the catalog, the default number of partitions could hide messages or move keys. */
  @Test
  void topicWithMessagesIsRejectedIfTheCatalogIsLost() {
    Path directory = test.directory();
    try (LogBus bus = LogBus.builder(directory).partitions(1).build()) {
      bus.send(topic, numbered(0, 1));
      bus.createTopic("empty", 1);
    }
    Fixture.delete(directory.resolve("catalog").toFile());

    LogBus reopened = test.own(LogBus.open(directory));

    reopened.createTopic("empty", 1);
    assertThatThrownBy(() -> reopened.subscribe(topic, group))
        .isInstanceOf(MessagingException.class)
        .hasMessageContaining("restore the catalog");
  }
}

package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.PushStream;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.rpc.StatusCode;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/**
 * Real threads push to subscribers that keep up, stall, leave or lose their client, until the
 * streams are completed or failed, or the server closes. These must hold:
 *
 * <ul>
 *   <li>each subscriber gets the events of each publisher in order and without a gap;
 *   <li>a stream ends normally only after all events, and otherwise with the code of its cause;
 *   <li>publishers finish although subscribers stall, and learn of each end exactly once;
 *   <li>the server closes without its drain time, which is far beyond the test's timeout.
 * </ul>
 */
@Tag("generated")
@Timeout(300)
class SubscribersTest {
  private static final int PUBLISHERS = 2;
  private static final int EVENTS = 150;

  /** All events together exceed the largest window of a subscriber that has read only one. */
  private static final String PADDING = "x".repeat(4_000);

  record Event(int publisher, int number, String padding) {}

  interface Feed {
    CloseableIterator<Event> subscribe(int id);
  }

  private enum Habit {
    KEEPS_UP,
    STALLS,
    LEAVES,
    CLOSES_ITS_CLIENT
  }

  private enum Ending {
    COMPLETE,
    FAIL,
    CLOSE_SERVER
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<StatusCode> seenFailures = EnumSet.noneOf(StatusCode.class);
  private int completeStreams;

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Seeds(1)
  void everySubscriberGetsEveryEventInOrderOrAFailure(long seed) {
    RandomGenerator random = SeededRandom.of(seed);
    for (int round = Tier.select(1, 8, 100); round > 0; round--) {
      for (Ending ending : Ending.values()) {
        run(random, ending);
      }
    }

    assertThat(completeStreams).isPositive();
    assertThat(seenFailures)
        .contains(StatusCode.ABORTED, StatusCode.NOT_FOUND, StatusCode.UNAVAILABLE);
  }

  private void run(RandomGenerator random, Ending ending) {
    boolean isNonBlocking = random.nextInt(3) == 0;
    List<Subscriber> subscribers = new ArrayList<>();
    for (Habit habit : Habit.values()) {
      for (int capacity : new int[] {1 + random.nextInt(20), PUBLISHERS * EVENTS}) {
        boolean isWrapped = !isNonBlocking && random.nextInt(3) == 0;
        subscribers.add(
            new Subscriber(habit, capacity, isWrapped, random.nextInt(1 << random.nextInt(9))));
      }
    }
    RpcServerBuilder builder =
        RpcServer.builder()
            .drainTime(Duration.ofHours(1))
            .service(Feed.class, id -> subscribers.get(id).source());
    RpcServer server = (isNonBlocking ? builder.nonBlocking() : builder).build();
    try (server;
        RpcClient shared = clientOf(server)) {
      for (int id = 0; id < subscribers.size(); id++) {
        Subscriber subscriber = subscribers.get(id);
        subscriber.subscribe(
            subscriber.habit == Habit.CLOSES_ITS_CLIENT ? clientOf(server) : shared, id);
      }
      List<CompletableFuture<Void>> publishers =
          IntStream.range(0, PUBLISHERS)
              .mapToObj(id -> CompletableFuture.runAsync(() -> publish(id, subscribers), threads))
              .toList();
      if (ending != Ending.CLOSE_SERVER || random.nextBoolean()) {
        publishers.forEach(CompletableFuture::join);
      }

      switch (ending) {
        case COMPLETE -> subscribers.forEach(each -> each.stream.complete());
        case FAIL ->
            subscribers.forEach(
                each -> each.stream.fail(new RpcException(StatusCode.NOT_FOUND, "gone")));
        case CLOSE_SERVER -> server.close();
      }

      publishers.forEach(CompletableFuture::join);
      subscribers.forEach(each -> each.verify(ending));
    }
    assertThat(subscribers).allSatisfy(each -> assertThat(each.closes).hasValue(1));
    assertThat(Internals.engine(server).handlers().budget().usedBytes()).isZero();
  }

  private static RpcClient clientOf(RpcServer server) {
    return RpcClient.builder()
        .address("localhost", server.port())
        .timeout(Duration.ofMinutes(1))
        .build();
  }

  private static void publish(int publisher, List<Subscriber> subscribers) {
    for (int number = 0; number < EVENTS; number++) {
      for (Subscriber each : subscribers) {
        if (each.stream.push(new Event(publisher, number, PADDING))) {
          assertThat(each.accepted.getAndIncrement(publisher)).as("no gap").isEqualTo(number);
        }
      }
    }
  }

  private record Wrapper(CloseableIterator<Event> source) implements CloseableIterator<Event> {
    @Override
    public boolean hasNext() {
      return source.hasNext();
    }

    @Override
    public Event next() {
      return source.next();
    }

    @Override
    public void close() {
      source.close();
    }
  }

  private final class Subscriber {
    final Habit habit;
    final boolean isWrapped;

    /** The number of events that it reads before it follows its habit. */
    final int patience;

    final PushStream<Event> stream;
    final AtomicIntegerArray accepted = new AtomicIntegerArray(PUBLISHERS);
    final AtomicInteger closes = new AtomicInteger();
    final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
    final int[] received = new int[PUBLISHERS];
    CompletableFuture<Void> reading;
    RpcClient client;
    RpcException failure;
    boolean hasLeft;

    Subscriber(Habit habit, int capacity, boolean isWrapped, int patience) {
      this.habit = habit;
      this.isWrapped = isWrapped;
      this.patience = habit == Habit.STALLS ? 0 : patience;
      stream = PushStream.withCapacity(capacity);
      stream.onClose(() -> {
        closes.incrementAndGet();
        closed.complete(true);
      });
    }

    CloseableIterator<Event> source() {
      stream.push(new Event(-1, 0, "welcome"));
      return isWrapped ? new Wrapper(stream) : stream;
    }

    void subscribe(RpcClient ownClient, int id) {
      client = ownClient;
      CloseableIterator<Event> events = client.service(Feed.class).subscribe(id);
      assertThat(events.next().padding()).isEqualTo("welcome");
      reading = CompletableFuture.runAsync(() -> read(events), threads);
    }

    private void read(CloseableIterator<Event> events) {
      try (events) {
        for (int count = 0;
            (count != patience || staysSubscribed(events)) && events.hasNext();
            count++) {
          Event event = events.next();
          assertThat(event.number()).as("order").isEqualTo(received[event.publisher()]++);
        }
      } catch (RpcException e) {
        failure = e;
      }
    }

    private boolean staysSubscribed(CloseableIterator<Event> events) {
      switch (habit) {
        case KEEPS_UP -> {}
        case STALLS -> mayContinue.join();
        case LEAVES -> events.close();
        case CLOSES_ITS_CLIENT -> client.close();
      }
      hasLeft = habit == Habit.LEAVES || habit == Habit.CLOSES_ITS_CLIENT;
      return !hasLeft;
    }

    void verify(Ending ending) {
      mayContinue.complete(true);
      reading.join();
      closed.join();
      if (habit == Habit.CLOSES_ITS_CLIENT) {
        client.close();
      }
      if (hasLeft) {
        return;
      }
      int[] expected = IntStream.range(0, PUBLISHERS).map(accepted::get).toArray();
      boolean hasRejected = IntStream.of(expected).sum() < PUBLISHERS * EVENTS;
      StatusCode code = failure == null ? null : failure.code();
      if (ending == Ending.CLOSE_SERVER && !(hasRejected && code == StatusCode.ABORTED)) {
        assertThat(code).isEqualTo(StatusCode.UNAVAILABLE); // An overflow may have come first.
      } else {
        StatusCode ownEnd = ending == Ending.FAIL ? StatusCode.NOT_FOUND : null;
        assertThat(code).isEqualTo(hasRejected ? StatusCode.ABORTED : ownEnd);
        assertThat(received).isEqualTo(expected);
      }
      if (code == null) {
        completeStreams++;
      } else {
        seenFailures.add(code);
      }
    }
  }
}

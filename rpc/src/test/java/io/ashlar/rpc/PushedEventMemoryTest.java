package io.ashlar.rpc;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An event that goes to many subscriptions waits for the server's memory. */
class PushedEventMemoryTest {
  interface Feed {
    CloseableIterator<byte[]> subscribe();

    int ping();
  }

  private static final int BUDGET = 4 << 20;

  @RegisterExtension final Resources resources = new Resources();

  private final List<PushStream<byte[]>> open = new CopyOnWriteArrayList<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final RpcServer server =
      resources.serve(
          RpcServer.builder()
              .maxBufferedBytes(BUDGET)
              .service(
                  Feed.class,
                  new Feed() {
                    @Override
                    public CloseableIterator<byte[]> subscribe() {
                      PushStream<byte[]> events = PushStream.withCapacity(10);
                      events.push(new byte[1]);
                      open.add(events);
                      return events;
                    }

                    @Override
                    public int ping() {
                      return 1;
                    }
                  }));
  private final Feed feed = connect();

  PushedEventMemoryTest() {
    new RpcMetrics(server).bindTo(meters);
  }

  private Feed connect() {
    return resources.connect(server, Resources.patient()).service(Feed.class);
  }

  private static List<CloseableIterator<byte[]>> subscribe(Feed feed, int count) {
    return Stream.generate(feed::subscribe).limit(count).peek(Iterator::next).toList();
  }

  private void pushToAll(int bytes) {
    byte[] event = new byte[bytes];
    open.forEach(events -> assertThat(events.push(event)).isTrue());
  }

  private double buffered() {
    return meters.get("ashlar.rpc.server.buffered").gauge().value();
  }

  private static List<Future<Integer>> readOneFromEach(
      List<CloseableIterator<byte[]>> subscriptions) {
    try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
      return subscriptions.stream()
          .map(events -> readers.submit(() -> events.next().length))
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void largeEventsReachAllSubscribersInOrderAndLeaveMemoryForOtherCalls(int connections) {
    List<CloseableIterator<byte[]>> subscriptions =
        new ArrayList<>(subscribe(feed, 60 / connections));
    for (int i = 1; i < connections; i++) {
      subscriptions.addAll(subscribe(connect(), 60 / connections));
    }

    pushToAll(300_000);
    pushToAll(7);
    eventually(() -> assertThat(buffered()).isGreaterThan(BUDGET / 3.0));

    assertThat(feed.ping()).isOne();
    assertThat(readOneFromEach(subscriptions)).map(Future::resultNow).containsOnly(300_000);
    assertThat(readOneFromEach(subscriptions)).map(Future::resultNow).containsOnly(7);
  }

  @Test
  void stalledConnectionDelaysNoOtherOneAndItsWaitingEventsEndWithIt() {
    List<CloseableIterator<byte[]>> stalled = subscribe(feed, 30);
    pushToAll(300_000);
    eventually(() -> assertThat(buffered()).isGreaterThan(BUDGET / 3.0));
    open.clear();
    List<CloseableIterator<byte[]>> healthy = subscribe(connect(), 30);

    pushToAll(300_000);

    assertThat(readOneFromEach(healthy)).map(Future::resultNow).containsOnly(300_000);
    Stream.concat(stalled.stream(), healthy.stream()).forEach(CloseableIterator::close);
    eventually(() -> assertThat(buffered()).isZero());
  }

  @Test
  void stalledConnectionsLeaveTheReserveToOneThatHoldsLittle() {
    List<CloseableIterator<byte[]>> stalled = new ArrayList<>();
    for (int connection = 0; connection < 3; connection++) {
      stalled.addAll(subscribe(connect(), 30));
    }
    for (int event = 0; event < 8; event++) {
      pushToAll(40_000);
    }
    eventually(() -> assertThat(buffered()).isGreaterThan(BUDGET * 0.78));
    open.clear();
    CloseableIterator<byte[]> healthy = subscribe(connect(), 1).getFirst();

    pushToAll(45_000);

    assertThat(healthy.next()).hasSize(45_000);
    stalled.forEach(CloseableIterator::close);
  }

  @Test
  @Tag("long")
  void stalledSubscriptionsAreEndedSoThatTheyStarveNoOtherOne() {
    List<CloseableIterator<byte[]>> stalled = subscribe(feed, 45);
    for (int event = 0; event < 8; event++) {
      pushToAll(40_000);
    }
    eventually(() -> assertThat(buffered()).isGreaterThan(BUDGET * 0.4));
    open.clear();
    CloseableIterator<byte[]> healthy = subscribe(feed, 1).getFirst();

    pushToAll(300_000);

    assertThat(healthy.next()).hasSize(300_000);
    assertThatThrownBy(
            () -> stalled.forEach(events -> IntStream.range(0, 8).forEach(_ -> events.next())))
        .hasMessageContainingAll("RESOURCE_EXHAUSTED", "reads too slowly");
  }

  @Test
  @Tag("long")
  void fullShareOfOneConnectionEndsNoSlowSubscriptionOfAnother() {
    CloseableIterator<byte[]> slow = subscribe(connect(), 1).getFirst();
    for (int event = 0; event < 8; event++) {
      pushToAll(40_000);
    }
    open.clear();
    subscribe(feed, 45);
    AtomicInteger ended = new AtomicInteger();
    open.forEach(events -> events.onClose(ended::incrementAndGet));

    for (int event = 0; event < 8; event++) {
      pushToAll(40_000);
    }

    eventually(() -> assertThat(ended).hasPositiveValue());
    assertThat(Stream.generate(slow::next).limit(8)).allMatch(event -> event.length == 40_000);
  }

  @Test
  void eventThatCanNeverFitBesideTheOpenSubscriptionsFailsItsStream() {
    List<CloseableIterator<byte[]>> subscriptions = subscribe(feed, 150);

    open.getFirst().push(new byte[BUDGET / 2]);

    assertThatThrownBy(subscriptions.getFirst()::next).hasMessageStartingWith("RESOURCE_EXHAUSTED");
  }
}

package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.LogCapture;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class PushStreamTest {
  @RegisterExtension final Resources resources = new Resources();

  private final PushStream<String> events = PushStream.withCapacity(2);

  interface Feed {
    CloseableIterator<String> subscribe();
  }

  interface Sink {
    CompletableFuture<String> first(CloseableIterator<String> events);
  }

  @Test
  void capacityMustBePositive() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PushStream.withCapacity(0))
        .withMessageContaining("capacity=0");
  }

  @Test
  void firstEndDecides() {
    events.push("a");
    events.complete();
    events.fail(new IllegalStateException());

    assertThat(events.push("b")).isFalse();
    assertThat(events.next()).isEqualTo("a");
    assertThatThrownBy(events::next).isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void closingNeverHidesThatEventsWereDropped() {
    events.push("a");
    events.complete();

    events.close();

    assertThatThrownBy(events::hasNext).isInstanceOf(CancellationException.class);
  }

  @Test
  void interruptEndsTheWaitForAnEvent() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(events::hasNext).hasMessageStartingWith("CANCELLED");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void failingActionAffectsNeitherThePublisherNorOtherActions() {
    AtomicInteger runs = new AtomicInteger();
    events.onClose(runs::incrementAndGet);
    events.onClose(() -> Integer.parseInt("x"));

    try (LogCapture log = LogCapture.of("io.ashlar.rpc.stream.PushQueue").quiet()) {
      events.complete();
      events.close();
      assertThat(log.events()).hasSize(1);
    }
    events.onClose(runs::incrementAndGet);

    assertThat(runs).hasValue(2);
  }

  @Test
  void secondCallWithTheSameStreamFailsAndLeavesTheFirstAlone() {
    RpcServer server = resources.serve(RpcServer.builder().service(Feed.class, () -> events));
    Feed feed = resources.connect(server, Resources.patient()).service(Feed.class);
    events.push("a");
    CloseableIterator<String> first = feed.subscribe();
    assertThat(first.next()).isEqualTo("a");

    try (LogCapture log = LogCapture.of("io.ashlar.rpc.server.CallContext").quiet()) {
      assertThatThrownBy(feed.subscribe()::hasNext).hasMessageStartingWith("UNKNOWN");
      assertThat(log.events()).isNotEmpty();
    }

    events.push("b");
    assertThat(first.next()).isEqualTo("b");
  }

  @Test
  void subscriptionThatBeginsWhileTheServerClosesIsEnded() {
    CompletableFuture<RpcServer> started = new CompletableFuture<>();
    Feed late =
        () -> {
          started.join().close(); // In a handler, it does not wait.
          return events;
        };
    started.complete(
        resources.serve(
            RpcServer.builder().drainTime(Duration.ofHours(1)).service(Feed.class, late)));
    Feed feed = resources.connect(started.join(), Resources.patient()).service(Feed.class);

    assertThatThrownBy(feed.subscribe()::hasNext).hasMessageStartingWith("UNAVAILABLE");
  }

  @Test
  void quietUploadIsClosedWhenItsCallEnds() {
    Sink handler = received -> CompletableFuture.completedFuture(received.next());
    RpcServer server = resources.serve(RpcServer.builder().service(Sink.class, handler));
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    events.onClose(() -> closed.complete(true));
    CompletableFuture<String> first =
        resources.connect(server, Resources.patient()).service(Sink.class).first(events);

    events.push("a");

    assertThat(first.join()).isEqualTo("a");
    assertThat(closed.join()).isTrue();
  }
}

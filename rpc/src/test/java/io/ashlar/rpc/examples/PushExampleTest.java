package io.ashlar.rpc.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.PushStream;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server pushes events to its subscribers. */
@Timeout(60)
class PushExampleTest {
  // snippet: push
  interface News {
    CloseableIterator<String> subscribe();
  }

  static final class Newsroom implements News {
    final Set<PushStream<String>> subscribers = ConcurrentHashMap.newKeySet();

    @Override
    public CloseableIterator<String> subscribe() {
      PushStream<String> events = PushStream.withCapacity(1_000);
      events.push("welcome");
      subscribers.add(events);
      events.onClose(() -> subscribers.remove(events));
      return events;
    }

    void publish(String headline) {
      subscribers.forEach(events -> events.push(headline));
    }
  }

  // end

  private final Newsroom newsroom = new Newsroom();
  private final RpcServer server = RpcServer.builder().service(News.class, newsroom).build();
  private final RpcClient client =
      RpcClient.builder()
          .address("localhost", server.port())
          .streamIdleTimeout(Duration.ofDays(1))
          .build();

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private CloseableIterator<String> subscribe() {
    CloseableIterator<String> events = client.service(News.class).subscribe();
    assertThat(events.next()).isEqualTo("welcome"); // From now on, no event is missed.
    return events;
  }

  @Test
  void everySubscriberGetsEveryEvent() {
    List<CloseableIterator<String>> readers = Stream.generate(this::subscribe).limit(100).toList();

    newsroom.publish("rain");
    newsroom.publish("sun");
    newsroom.subscribers.forEach(PushStream::complete);

    readers.forEach(reader -> assertThat(reader).toIterable().containsExactly("rain", "sun"));
  }

  @Test
  void publisherLearnsThatASubscriberHasLeft() {
    subscribe().close();

    eventually(() -> assertThat(newsroom.subscribers).isEmpty());
  }

  @Test
  void slowSubscriberFailsInsteadOfBlockingThePublisher() {
    CloseableIterator<String> reader = subscribe();

    String article = "x".repeat(1_000);
    while (!newsroom.subscribers.isEmpty()) {
      newsroom.publish(article);
    }

    assertThatExceptionOfType(RpcException.class)
        .isThrownBy(() -> reader.forEachRemaining(event -> {}))
        .matches(failure -> failure.code() == StatusCode.ABORTED);
  }

  @Test
  void closingServerEndsItsSubscriptions() {
    CloseableIterator<String> reader = subscribe();

    server.close();

    assertThatExceptionOfType(RpcException.class)
        .isThrownBy(reader::hasNext)
        .withMessageStartingWith("UNAVAILABLE: the server is shutting down");
  }
}

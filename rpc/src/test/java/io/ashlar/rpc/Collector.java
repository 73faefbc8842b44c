package io.ashlar.rpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;

/** A subscriber that keeps what it gets. */
final class Collector<T> implements Flow.Subscriber<T> {
  final List<T> messages = new CopyOnWriteArrayList<>();
  final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  final CompletableFuture<List<T>> end = new CompletableFuture<>();
  private final long demand;

  private Collector(long demand) {
    this.demand = demand;
  }

  static <T> Collector<T> of(Flow.Publisher<T> publisher, long demand) {
    Collector<T> collector = new Collector<>(demand);
    publisher.subscribe(collector);
    return collector;
  }

  static <T> CompletableFuture<List<T>> all(Flow.Publisher<T> publisher) {
    return of(publisher, Long.MAX_VALUE).end;
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription.complete(given);
    if (demand > 0) {
      given.request(demand);
    }
  }

  @Override
  public void onNext(T message) {
    messages.add(message);
  }

  @Override
  public void onError(Throwable failure) {
    end.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    end.complete(messages);
  }
}

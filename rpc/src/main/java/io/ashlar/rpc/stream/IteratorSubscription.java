package io.ashlar.rpc.stream;

import io.ashlar.rpc.CloseableIterator;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An iterator as the source of an {@link Outbound}, which requests one message at a time. It closes
 * the iterator exactly once, and never while another thread advances it.
 */
final class IteratorSubscription implements Flow.Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(IteratorSubscription.class);

  private enum State {
    IDLE,
    ADVANCING,
    ENDED
  }

  private final CloseableIterator<?> iterator;
  private final Flow.Subscriber<Object> subscriber;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

  IteratorSubscription(CloseableIterator<?> iterator, Flow.Subscriber<Object> subscriber) {
    this.iterator = iterator;
    this.subscriber = subscriber;
  }

  @Override
  public void request(long one) {
    if (!state.compareAndSet(State.IDLE, State.ADVANCING)) {
      return;
    }
    try {
      if (iterator.hasNext()) {
        subscriber.onNext(iterator.next());
        if (!state.compareAndSet(State.ADVANCING, State.IDLE)) {
          close();
        }
      } else {
        close();
        subscriber.onComplete();
      }
    } catch (Throwable e) {
      close();
      subscriber.onError(e);
    }
  }

  @Override
  public void cancel() {
    if (state.getAndSet(State.ENDED) == State.IDLE) {
      close();
    }
  }

  private void close() {
    state.set(State.ENDED);
    try {
      iterator.close();
    } catch (Throwable e) {
      LOG.error("cannot close the iterator of a stream", e);
    }
  }
}

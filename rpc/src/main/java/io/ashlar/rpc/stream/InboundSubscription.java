package io.ashlar.rpc.stream;

import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A received stream for a subscriber. Signals are sent by at most one task of the executor at a
 * time, so they never overlap or recurse (Reactive Streams, rules 1.3 and 3.3).
 */
final class InboundSubscription implements Flow.Subscription, Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(InboundSubscription.class);

  /** After so many messages, a task lets others use its thread. */
  private static final int MESSAGES_PER_TASK = 1_024;

  private final Inbound inbound;
  private final Executor executor;
  private final AtomicLong demand = new AtomicLong();

  /** The events that no task has seen. The thread that raises it from 0 starts a task. */
  private final AtomicInteger events = new AtomicInteger(1);

  /** Null after the end, so that the subscriber can be collected (rule 3.13). */
  private volatile Flow.@Nullable Subscriber<? super Object> subscriber;

  private volatile @Nullable IllegalArgumentException illegalRequest;

  InboundSubscription(
      Inbound inbound, Flow.Subscriber<? super Object> subscriber, Executor executor) {
    this.inbound = inbound;
    this.subscriber = subscriber;
    this.executor = executor;
  }

  void start() {
    inbound.listen(this::signal);
    try {
      Objects.requireNonNull(subscriber).onSubscribe(this);
    } catch (Throwable e) {
      onSubscriberFailure(e);
    }
    schedule();
  }

  @Override
  public void request(long count) {
    if (count > 0) {
      demand.accumulateAndGet(count, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
      signal();
    } else {
      illegalRequest =
          new IllegalArgumentException(
              "request(" + count + "): a non-positive subscription request violates rule 3.9");
      inbound.cancel(Failure.ABANDONED);
    }
  }

  @Override
  public void cancel() {
    subscriber = null;
    inbound.cancel(Failure.ABANDONED);
  }

  private void signal() {
    if (subscriber != null && events.getAndIncrement() == 0) {
      schedule();
    }
  }

  private void schedule() {
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      // This thread may belong to the transport, so it delivers only the failure.
      inbound.cancel(Failure.of(StatusCode.CANCELLED, "the executor is closed or overloaded", e));
      run();
    }
  }

  @Override
  public void run() {
    try {
      int budget = MESSAGES_PER_TASK;
      for (int seen = events.get(); seen > 0; seen = events.addAndGet(-seen)) {
        while (deliver()) {
          if (--budget == 0) {
            schedule();
            return;
          }
        }
      }
    } catch (Throwable e) {
      onSubscriberFailure(e);
    }
  }

  /** Sends the next signal. Returns whether it was a message. */
  private boolean deliver() {
    Flow.Subscriber<? super Object> target = subscriber;
    if (target == null) {
      return false;
    }
    long wanted = demand.get();
    Object message = wanted > 0 ? inbound.poll() : null;
    if (message != null) {
      if (wanted != Long.MAX_VALUE) {
        demand.decrementAndGet();
      }
      target.onNext(message);
      return true;
    }
    inbound.release();
    if (inbound.isExhausted() && subscriber != null) {
      subscriber = null;
      Throwable failure = illegalRequest != null ? illegalRequest : inbound.outcome();
      if (failure == null) {
        target.onComplete();
      } else {
        target.onError(failure);
      }
    }
    return false;
  }

  private void onSubscriberFailure(Throwable failure) {
    LOG.error("a subscriber has thrown an exception, so its stream is cancelled", failure);
    cancel();
  }
}

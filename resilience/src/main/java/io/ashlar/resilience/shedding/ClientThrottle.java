package io.ashlar.resilience.shedding;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardedFuture;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects calls on the client's side that the service would probably reject.
 *
 * <pre>{@code
 * ClientThrottle throttle = ClientThrottle.ofDefaults("stock");
 * int left = throttle.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Why.</b> A rejection costs a server less than a response, but not nothing: at many times
 * its capacity, a server only rejects. A circuit breaker would stop all calls, including those that
 * the server could serve. A throttle stops a share of them.
 *
 * <p><b>How it works</b> (Beyer et al., Site Reliability Engineering, 2016, chapter 21,
 * "Client-Side Throttling"). The client counts its requests over a sliding window, and how many of
 * them the service accepted. A request is rejected with the probability
 *
 * <pre>p = max(0, (requests - K * accepts) / (requests + 1))</pre>
 *
 * As long as the service accepts more than one request in K, nothing happens. Otherwise the client
 * sends about K times as many requests as are accepted. There is no state to leave: the client
 * recovers together with the service. After a total outage, with a window full of failures, the
 * share that is sent grows about sevenfold in each window; choose a shorter window if that is too
 * slow.
 *
 * <p>A request counts when it begins, and also if it is rejected here: a service that hangs serves
 * no request, and a throttle that waited for responses would notice nothing until the time-outs.
 * The window should be longer than the slowest responses. Calls that say nothing about the service
 * ({@link Outcome#NONE}) are not counted.
 *
 * <p>Unlike in the book, no request is rejected before the window holds a minimum of requests.
 * Otherwise a client that starts with a hundred simultaneous calls would reject most of them before
 * the first response can arrive.
 *
 * <p>Thread-safe, without locks and allocations.
 */
public final class ClientThrottle implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(ClientThrottle.class);
  private static final int SLICES = 12;

  private final String name;
  private final double multiplier;
  private final int minimumRequests;
  private final long sliceNanos;
  private final Predicate<? super Throwable> failureIf;
  private final RandomGenerator random;
  private final LongSupplier ticker;
  private final long originNanos;
  private final SlicedCount requests = new SlicedCount(SLICES);
  private final SlicedCount accepts = new SlicedCount(SLICES);
  private final AtomicLong failures = new AtomicLong();

  ClientThrottle(ClientThrottleBuilder options) {
    this.name = options.name;
    this.multiplier = options.multiplier;
    this.minimumRequests = options.minimumRequests;
    this.sliceNanos = (options.window.toNanos() + SLICES - 1) / SLICES;
    this.failureIf = options.failureIf;
    this.random = options.random;
    this.ticker = options.ticker;
    this.originNanos = ticker.getAsLong();
  }

  /**
   * {@return a throttle with default options: K = 2 and a window of 2 minutes, as in the book}
   *
   * @param name the name of the service, for metrics and messages
   * @throws IllegalArgumentException if the name is blank
   */
  public static ClientThrottle ofDefaults(String name) {
    return builder().name(name).build();
  }

  /** {@return a builder} */
  public static ClientThrottleBuilder builder() {
    return new ClientThrottleBuilder();
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Counts a request and decides whether to send it.
   *
   * @return true to send it; afterwards {@link #release} must be called
   */
  public boolean tryAcquire() {
    int slice = slice();
    double probability = probability(slice);
    requests.add(slice);
    return probability == 0 || random.nextDouble() >= probability;
  }

  /**
   * Reports the outcome of a request that was sent.
   *
   * @param outcome the outcome; {@link Outcome#NONE} does not count against the service
   */
  public void release(Outcome outcome) {
    try {
      if (outcome == Outcome.SUCCESS || outcome == Outcome.NONE) {
        accepts.add(slice());
      }
    } catch (RuntimeException broken) {
      complain("the clock", broken);
    }
  }

  /**
   * Returns the outcome of a call, judged by {@link Outcome#of} and the predicate of this throttle.
   *
   * @param failure the exception of the call, or null
   * @return the outcome for {@link #release}
   */
  public Outcome outcomeOf(@Nullable Throwable failure) {
    return judged(Attempt.outcome(failure), failure);
  }

  private Outcome judged(Outcome outcome, @Nullable Throwable failure) {
    if (outcome != Outcome.FAILURE || failure == null) {
      return outcome;
    }
    try {
      return failureIf.test(failure) ? outcome : Outcome.SUCCESS;
    } catch (Throwable broken) {
      complain("the predicate of failures", broken);
      return outcome;
    }
  }

  /** {@return the probability that the next request is rejected, from 0 to below 1} */
  public double rejectionProbability() {
    return probability(slice());
  }

  private double probability(int slice) {
    long asked = requests.sum(slice);
    if (asked < minimumRequests) {
      return 0;
    }
    return Math.max(0, (asked - multiplier * accepts.sum(slice)) / (asked + 1.0));
  }

  private int slice() {
    return (int) ((ticker.getAsLong() - originNanos) / sliceNanos);
  }

  private void acquire() {
    if (!tryAcquire()) {
      throw new CallThrottledException(name, rejectionProbability());
    }
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    T result;
    try {
      result = Calls.make(call);
    } catch (Throwable failure) {
      release(outcomeOf(failure));
      throw failure;
    }
    release(outcomeOf(null));
    return result;
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      acquire();
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
    CompletionStage<T> stage = Calls.begin(call);
    if (Calls.hasSucceeded(stage)) {
      release(outcomeOf(null));
      return stage.toCompletableFuture();
    }
    Attempt attempt = Attempt.current();
    return new GuardedFuture<T>() {
      @Override
      protected void onResult(@Nullable Object result, @Nullable Throwable failure) {
        release(judged(Attempt.outcome(attempt, failure), failure));
      }
    }.follow(stage);
  }

  /** Counts all failures and logs the 1st, 2nd, 4th, 8th..., so that they do not flood the log. */
  private void complain(String what, Throwable failure) {
    long count = failures.incrementAndGet();
    if ((count & (count - 1)) == 0) {
      LOG.atWarn()
          .addKeyValue("name", name)
          .addKeyValue("count", count)
          .setCause(failure)
          .log("throttle={}, {} failed, {} such failures so far", name, what, count);
    }
  }

  @Override
  public String toString() {
    return "ClientThrottle[name=" + name + ", multiplier=" + multiplier + "]";
  }
}

package io.ashlar.rpc.server;

import io.ashlar.loadbalancer.policy.LoadMeter;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Transport;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.concurrent.ElasticExecutor;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.call.HandOff;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The resources that all calls of a server share, in either protocol: threads, interceptors and
 * limits. Thread-safe.
 */
public final class Handlers {
  /** Marks a call that the load meter does not count. */
  static final int NOT_MEASURED = -1;

  private final ServerSettings settings;
  private final Transport transport;
  private final ServerInterceptor[] interceptors;

  /** Null if handlers run in the threads of their connections. */
  private final @Nullable Executor executor;

  private final @Nullable HandOff handOff;
  private final Runnable onIdle;
  private final LoadMeter meter;
  private final MemoryBudget budget;
  private final Subscriptions subscriptions = new Subscriptions();
  private volatile boolean measuring;

  /** The tasks that have a thread of the executor, or wait for one. */
  private final AtomicInteger tasks = new AtomicInteger();

  /**
   * Creates the handlers of a server.
   *
   * @param onIdle runs whenever the last task has ended
   */
  Handlers(ServerSettings settings, Transport transport, Runnable onIdle) {
    this.settings = settings;
    this.transport = transport;
    this.onIdle = onIdle;
    this.interceptors = settings.interceptors().toArray(ServerInterceptor[]::new);
    this.executor =
        settings.nonBlocking()
            ? null
            : Objects.requireNonNullElseGet(
                settings.executor(), () -> ElasticExecutor.create("rpc-handler"));
    this.handOff = executor == null ? null : new HandOff(executor);
    this.budget = new MemoryBudget(settings.maxBufferedBytes());
    this.meter = new LoadMeter(settings.ticker());
  }

  ServerSettings settings() {
    return settings;
  }

  public MemoryBudget budget() {
    return budget;
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  boolean hasInterceptors() {
    return interceptors.length > 0;
  }

  /** Runs a handler within the interceptors, of which there must be at least one. */
  @Nullable Object intercept(IncomingCall call, Callable<@Nullable Object> handler)
      throws Exception {
    return intercept(call, handler, 0);
  }

  private @Nullable Object intercept(
      IncomingCall call, Callable<@Nullable Object> handler, int index) throws Exception {
    Callable<@Nullable Object> rest =
        index + 1 == interceptors.length ? handler : () -> intercept(call, handler, index + 1);
    return interceptors[index].aroundCall(call, rest);
  }

  LongSupplier ticker() {
    return settings.ticker();
  }

  @Nullable Bulkhead shedder() {
    return settings.shedder();
  }

  /** Returns where the code of the application runs for the calls of a connection. */
  Executor executorOr(Executor connection) {
    return executor == null ? connection : executor;
  }

  /** Returns where the calls of a read batch go, or null if they run in the reading thread. */
  @Nullable Executor batch() {
    return handOff;
  }

  /** Ends a read batch. */
  void flush() {
    if (handOff != null) {
      handOff.flush();
    }
  }

  boolean mayBlock() {
    return !transport.isTransportThread();
  }

  /**
   * Returns the load, and turns measuring on. Measuring adds a cost to every call, so it stays off
   * until a client first requests the load.
   */
  LoadReport measuredLoad() {
    measuring = true;
    return meter.report();
  }

  /**
   * Counts a call that begins; returns the argument of {@link #endLoad}, or {@link #NOT_MEASURED}.
   */
  int beginLoad() {
    return measuring ? meter.begin() : NOT_MEASURED;
  }

  void endLoad(int inFlightAtStart, long latencyNanos) {
    if (inFlightAtStart >= 0) {
      meter.end(inFlightAtStart, latencyNanos);
    }
  }

  void beginTask() {
    tasks.incrementAndGet();
  }

  void endTask() {
    if (tasks.decrementAndGet() == 0) {
      onIdle.run();
    }
  }

  boolean isIdle() {
    return tasks.get() == 0;
  }

  /** Ends the threads, unless they belong to the application. */
  void close() {
    if (settings.executor() == null && executor instanceof ElasticExecutor threads) {
      threads.close();
    }
  }
}

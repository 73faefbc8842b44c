package io.ashlar.kv.node;

import io.ashlar.kv.coordinator.Admission;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Format;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and closes a node, and carries the calls of other threads to it. Thread-safe. */
public final class NodeRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
  private static final long CLOSE_SECONDS = 5;

  private final NodeLoop loop;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  private NodeRuntime(NodeLoop loop) {
    this.loop = loop;
  }

  /** Starts a node, and leaves nothing open if that fails. */
  public static NodeRuntime start(KvSettings settings) {
    Admission admission = new Admission(settings.maxCalls(), settings.ticker());
    Peers shared = settings.sharedPeers();
    Peers peers = shared != null ? shared : connect(settings, admission);
    try {
      NodeLoop loop = new NodeLoop(settings, peers, admission);
      loop.execute(loop::start);
      return new NodeRuntime(loop);
    } catch (RuntimeException | Error e) {
      if (shared == null) {
        peers.close();
      }
      throw e;
    }
  }

  private static Peers connect(KvSettings settings, Admission admission) {
    PeersBuilder builder =
        Peers.builder(settings.cluster())
            .tcp(options -> options.spinWhile(() -> admission.inFlight() > 0))
            .random(new SplittableRandom(settings.random().nextLong()));
    Transport transport = settings.transport();
    return (transport == null ? builder : builder.transport(transport)).build();
  }

  /** Returns the settings. */
  public KvSettings settings() {
    return loop.settings;
  }

  /** Returns the event loop. */
  public NodeLoop loop() {
    return loop;
  }

  Coordinator coordinator() {
    return loop.coordinator();
  }

  /**
   * Returns a bucket. A new one is defined permanently and on all nodes, so the types are checked
   * first.
   */
  public <K, V> BucketAccess<K, V> open(BucketSpec spec, Class<K> keyType, Class<V> valueType) {
    Format<K> keys = Formats.of(keyType);
    Format<V> values = Formats.of(valueType);
    requireOpen();
    Keyspace space =
        loop.isCurrent()
            ? loop.open(spec)
            : await(() -> CompletableFuture.supplyAsync(() -> loop.open(spec), loop::execute));
    return new BucketAccess<>(this, space, keys, values);
  }

  private IllegalStateException mustNotWait() {
    return new IllegalStateException(
        "a blocking call to "
            + settings().name()
            + " in the thread of a node, which must not wait: use the asynchronous method");
  }

  private void requireOpen() {
    if (closed.get()) {
      throw loop.closed();
    }
  }

  /** Begins an operation, whose future is completed by the node's thread, or fails now. */
  void submit(Operation operation) {
    if (closed.get()) {
      operation.result.completeExceptionally(loop.closed());
    } else {
      loop.submit(operation);
    }
  }

  /**
   * Begins a call and waits for its result. A thread that must not wait does not begin it. The
   * exception has the stack of the caller, which is what helps it.
   */
  <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
    if (loop.transport.isTransportThread()) {
      throw mustNotWait();
    }
    try {
      return call.get().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        failure.setStackTrace(new Throwable().getStackTrace());
        throw failure;
      }
      throw e;
    }
  }

  /** Returns the state at the last heartbeat. */
  public NodeLoop.Status status() {
    return loop.status();
  }

  /** Returns the counts of calls that have ended. */
  public KvStats stats() {
    return loop.stats;
  }

  /** Returns the number of calls in progress. */
  public int inFlight() {
    return loop.admission.inFlight();
  }

  /** Returns a line for this node and one for each other node. */
  public String describe() {
    StringBuilder text = new StringBuilder(settings().name());
    if (closed.get()) {
      return text + " is closed";
    }
    text.append(status().readable() ? " has all its data" : " is catching up and serves no reads");
    text.append(", with ").append(inFlight()).append(" calls in flight");
    loop.peerStatus().forEach(peer -> text.append("\n  ").append(peer));
    return text.toString();
  }

  /** Runs an action when the node is closed, or now if it is. */
  public void onClose(Runnable action) {
    CompletableFuture<?> unused = ended.thenRun(action);
  }

  /** Stops the node. Idempotent. */
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    ended.complete(true);
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    try {
      loop.executor.execute(() -> loop.close(written));
    } catch (RejectedExecutionException e) {
      loop.failCalls(); // The given transport was closed before its node.
      written.complete(false);
    }
    if (loop.transport.isTransportThread()) {
      CompletableFuture<?> unused = written.thenAcceptAsync(loop::release, loop.blocking());
      return;
    }
    boolean clean = false;
    try {
      clean = written.get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("{} was closed before all its data was on disk", this, e);
    }
    loop.release(clean);
  }

  @Override
  public String toString() {
    return loop.toString();
  }
}

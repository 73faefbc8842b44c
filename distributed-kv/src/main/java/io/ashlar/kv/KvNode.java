package io.ashlar.kv;

import io.ashlar.network.Listener;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Format;
import java.net.InetSocketAddress;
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

/**
 * A node of a replicated key-value store without a leader, embedded in the process that uses it.
 *
 * <pre>{@code
 * KvNode ada = KvNode.builder("ada").members(members).build();
 * Bucket<String, String> capitals = ada.bucket("capitals", String.class, String.class);
 * capitals.put("France", "Paris");
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * Each key has N replicas, which are nodes that hold a copy. Any node accepts calls. A write has
 * succeeded when W replicas have it, and a read compares R of them. No node is special, so the loss
 * of one interrupts nothing. (G. DeCandia and others, <i>Dynamo: Amazon's Highly Available
 * Key-value Store</i>, SOSP 2007.)
 *
 * <h2>What it guarantees</h2>
 *
 * That depends on the bucket, and the README has a table with the shortest sequence of events that
 * breaks each next stronger guarantee. R + W &gt; N alone is not strong consistency: two clients
 * that write at the same time both succeed, and one of the writes is lost, unless the bucket keeps
 * siblings.
 *
 * <h2>Threads</h2>
 *
 * All methods are thread-safe. One thread carries out all calls of the node. Futures are completed
 * by that thread, so dependent stages must not block: use {@code thenApplyAsync} and the like. The
 * thread is a daemon and does not keep the process running. While calls are in progress, the thread
 * of the default transport polls for answers for up to 30 microseconds before it sleeps.
 */
public final class KvNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);
  private static final long CLOSE_SECONDS = 5;

  private final NodeLoop loop;
  private final Listener listener;
  private final AtomicBoolean closed = new AtomicBoolean();

  private KvNode(NodeLoop loop, Listener listener) {
    this.loop = loop;
    this.listener = listener;
    loop.execute(loop::start);
  }

  /** Starts a node, and leaves nothing open if that fails. */
  static KvNode start(KvNodeBuilder settings) {
    Transport given = settings.transport;
    Admission admission = new Admission(settings);
    Transport transport = given;
    if (transport == null) {
      String threads = "kv-" + settings.name;
      transport =
          TcpTransport.builder().name(threads).spinWhile(() -> admission.inFlight() > 0).build();
    }
    try {
      NodeLoop loop = new NodeLoop(settings, transport, admission);
      return new KvNode(loop, listen(loop));
    } catch (RuntimeException e) {
      if (given == null) {
        transport.close();
      }
      throw e;
    }
  }

  private static Listener listen(NodeLoop loop) {
    InetSocketAddress address = loop.settings.listenAddress();
    try {
      return loop.transport.listen(
          new InetSocketAddress(address.getHostString(), address.getPort()), loop::accept);
    } catch (RuntimeException e) {
      loop.release(false);
      throw e;
    }
  }

  /**
   * Returns a builder.
   *
   * @param name the name of the node, which is one of the members. A node that returns under its
   *     name is the same node, whatever its address
   * @return a builder
   */
  public static KvNodeBuilder builder(String name) {
    return new KvNodeBuilder(name);
  }

  /**
   * Returns a bucket with the default options, in which the last write wins.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> Bucket<K, V> bucket(String bucket, Class<K> keyType, Class<V> valueType) {
    return bucket(bucket, keyType, valueType, BucketOptions.ofDefaults());
  }

  /**
   * Returns a bucket in which the last write wins.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param options the same on all nodes
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> Bucket<K, V> bucket(
      String bucket, Class<K> keyType, Class<V> valueType, BucketOptions options) {
    Format<K> keys = Formats.of(keyType);
    Format<V> values = Formats.of(valueType);
    Keyspace space = open(bucket, false, options);
    return new Bucket<>(new BucketAccess<>(this, space, keys, values), options);
  }

  /**
   * Returns a bucket with the default options that keeps concurrent values until a reader merges
   * them.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> SiblingBucket<K, V> siblingBucket(
      String bucket, Class<K> keyType, Class<V> valueType) {
    return siblingBucket(bucket, keyType, valueType, BucketOptions.ofDefaults());
  }

  /**
   * Returns a bucket that keeps concurrent values until a reader merges them.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param options the same on all nodes
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> SiblingBucket<K, V> siblingBucket(
      String bucket, Class<K> keyType, Class<V> valueType, BucketOptions options) {
    Format<K> keys = Formats.of(keyType);
    Format<V> values = Formats.of(valueType);
    Keyspace space = open(bucket, true, options);
    return new SiblingBucket<>(new BucketAccess<>(this, space, keys, values), options);
  }

  /** Defines a bucket permanently and on all nodes, so other arguments are checked first. */
  private Keyspace open(String bucket, boolean siblings, BucketOptions options) {
    KvNodeBuilder settings = settings();
    BucketSpec spec =
        options.spec(bucket, siblings, settings.members.size(), settings.directory != null);
    requireOpen();
    if (loop.isCurrent()) {
      return loop.open(spec);
    }
    return await(() -> CompletableFuture.supplyAsync(() -> loop.open(spec), loop::execute));
  }

  private IllegalStateException mustNotWait() {
    return new IllegalStateException(
        "a blocking call to "
            + name()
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

  NodeLoop loop() {
    return loop;
  }

  KvNodeBuilder settings() {
    return loop.settings;
  }

  /**
   * Returns the name of the node.
   *
   * @return the name given to the builder
   */
  public String name() {
    return settings().name;
  }

  /**
   * Returns whether this node has copied everything that it may have lost, and so takes part in
   * reads. In a rolling restart, wait for this before you stop the next node. The result can be one
   * heartbeat old.
   *
   * @return false while the node copies data after its start
   */
  public boolean isReadable() {
    return loop.status.readable();
  }

  /**
   * Stops the node, which remains a member of the cluster. Calls in progress fail. All confirmed
   * writes are synced to disk, except for those of buckets in memory. Takes a few seconds at most.
   * Idempotent.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    listener.close();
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

package io.ashlar.kv.bucket;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.Page;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.coordinator.Binding;
import io.ashlar.kv.coordinator.InspectOperation;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.coordinator.TimeToLive;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.storage.log.Entries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The common part of all kinds of buckets. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class BucketAccess<K, V> {

  private static final int MAX_VALUE_BYTES = 8 << 20;
  private static final int MAX_CLIENT_VALUE_BYTES = 1_000_000;

  final KvRuntime runtime;
  final Binding binding;
  final Scanner scanner;
  final OverwriteGuard overwrites;

  private final Encoding<K> keys;
  final Encoding<V> values;

  /**
   * Opens a bucket. If the cluster has formed, this waits until a new bucket is defined, so that a
   * conflicting definition is reported immediately. Otherwise the first call on the bucket waits
   * for the definition.
   */
  public BucketAccess(
      KvRuntime runtime,
      String name,
      Model model,
      @Nullable BucketStorage storage,
      int replicas,
      @Nullable Duration timeToLive,
      Encoding<K> keys,
      Encoding<V> values) {
    runtime.requireOpen();
    Encoding.requireUnicode("the name of the bucket", name);
    keys.requireStableKeys();
    this.runtime = runtime;
    this.keys = keys;
    this.values = values;
    this.binding =
        new Binding(
            new Request.Define(
                name, model, storage, replicas, keys.stored(), values.storedWithDefaults()),
            /* hasTimeToLive= */ TimeToLive.millisOf(timeToLive) > 0);
    this.scanner = new Scanner(runtime, binding);
    this.overwrites = new OverwriteGuard(runtime, binding, scanner, values);
    Topology topology = runtime.topology();
    if (binding.resolve(topology) == null
        && topology.exists()
        && runtime.mayBlock()
        && runtime.hasLeader()) {
      try {
        binding.missingIn(topology).forEach(runtime::request);
        binding.resolve(runtime.topology());
      } catch (NotEnoughReplicasException | UnknownOutcomeException e) {
        // The first call tries again, and reports the cause.
      }
    }
  }

  /** Begins an asynchronous call, whose future also fails if an argument is rejected. */
  <T extends @Nullable Object> CompletableFuture<T> begin(Supplier<Operation<T>> call) {
    try {
      return runtime.begin(call.get());
    } catch (Throwable e) { // A codec runs the application's code.
      return CompletableFuture.failedFuture(e);
    }
  }

  String name() {
    return binding.request.name();
  }

  /** Encodes and validates a key. The result is never the caller's array, so a call may keep it. */
  byte[] key(K key) {
    byte[] encoded = keys.encode(Objects.requireNonNull(key, "key"));
    keys.requireFaithfulKey(key, encoded);
    requireSize("key", encoded.length, KeyLayout.MAX_KEY_BYTES);
    return key instanceof byte[] ? encoded.clone() : encoded;
  }

  /** Encodes and validates a value. The result may be the caller's own array. */
  byte[] value(V value) {
    byte[] encoded = values.encode(Objects.requireNonNull(value, "value"));
    if (value instanceof String text) {
      Encoding.requireUnicode("the value", text);
    }
    requireSize(
        "value",
        encoded.length,
        runtime.settings.cluster().isClient() ? MAX_CLIENT_VALUE_BYTES : MAX_VALUE_BYTES);
    return encoded;
  }

  private static void requireSize(String part, int size, int max) {
    if (size > max) {
      throw new IllegalArgumentException(
          "the " + part + " has " + size + " bytes, must have <= " + max);
    }
  }

  K decodeKey(byte[] stored) {
    return keys.decode(KeyLayout.encoded(stored), keys.stored());
  }

  /** Reads the version of a value's type, and then the value. */
  V decodeValue(ByteInput payload) {
    int version = payload.readByte();
    return decodeValue(version, Fields.rest(payload));
  }

  /** Decodes a value. The caller must not reuse the array, because the result may refer to it. */
  V decodeValue(int version, byte[] bytes) {
    try {
      return values.decode(bytes, typeOf(version));
    } catch (CodecException e) {
      throw new KvException(
          "a value of " + name() + " cannot be read as this release's type: " + e.getMessage(), e);
    }
  }

  private StoredType typeOf(int version) {
    List<StoredType> types = scanner.bound().bucket().values();
    if (version < 0 || version >= types.size()) {
      throw new CodecException("the version " + version + " of its type is unknown");
    }
    return types.get(version);
  }

  ReadOperation read(byte[] key, int quorum) {
    return new ReadOperation(runtime.coordinator(), binding, key, quorum);
  }

  boolean containsKey(K key, int quorum) {
    return runtime.call(read(key(key), quorum).withoutValue()).isLive();
  }

  /** Returns an explicitly chosen quorum, or throws if this bucket does not allow it. */
  int requireQuorum(String name, int quorum) {
    Binding.Bound bound = binding.resolve(runtime.topology());
    int replicas = bound != null ? bound.bucket().replicas() : binding.request.replicas();
    return Quorums.require(name, quorum, replicas, binding.request.model());
  }

  Explanation explain(K key, int quorum) {
    return runtime.call(
        new InspectOperation(runtime.coordinator(), binding, key(key), textOf(key), quorum));
  }

  private static String textOf(Object key) {
    return key instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(key);
  }

  /** Returns a page, with each live cell converted. */
  <T> Page<K, T> scan(String cursor, int quorum, BiFunction<byte[], Cell, T> converter) {
    return page(cursor, quorum, Scanner.PAGE_ENTRIES, converter);
  }

  /** Returns all entries, which are read in larger pages than those of a scan. */
  <T> Entries<K, T> entries(int quorum, BiFunction<byte[], Cell, T> converter) {
    return () ->
        new PageIterator<>(cursor -> page(cursor, quorum, Scanner.BULK_ENTRIES, converter));
  }

  private <T> Page<K, T> page(
      String cursor, int quorum, int minEntries, BiFunction<byte[], Cell, T> converter) {
    Scanner.Cells cells = scanner.next(cursor, quorum, minEntries, key -> textOf(decodeKey(key)));
    List<Map.Entry<K, T>> entries = new ArrayList<>(cells.cells().size());
    for (Map.Entry<byte[], Cell> stored : cells.cells()) {
      byte[] key = stored.getKey();
      entries.add(Map.entry(decodeKey(key), converter.apply(key, stored.getValue())));
    }
    return new Page<>(entries, cells.next());
  }

  void drop() {
    Topology topology = runtime.latestTopology();
    BucketDefinition bucket = topology.bucket(name());
    if (binding.wasDroppedIn(topology)) {
      return;
    }
    binding.pin(topology); // It may have been opened before the cluster was known.
    if (bucket != null) {
      runtime.drop(topology, bucket);
    }
  }
}

package io.ashlar.benchmarks.kv;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A store that keeps three replicas of each entry: in memory, unless its name says otherwise. */
interface ReplicatedStore {
  static ReplicatedStore of(String library) {
    return switch (library) {
      case "ashlar" -> AshlarStore.inMemory();
      case "ashlar-disk" -> AshlarStore.onDisk();
      case "hazelcast" -> new HazelcastStore();
      case "etcd" -> EtcdStore.withoutFsync();
      case "etcd-disk" -> EtcdStore.withFsync();
      case "raft" -> new RaftMapStore();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Starts one node. There is one loopback port for each node. */
  Closeable serve(int index, List<Integer> ports) throws IOException;

  /** Returns a client that holds no data, once all nodes have joined the cluster. */
  Client connect(List<Integer> ports);

  /** Returns a client for single reads and writes, which a library may offer without the rest. */
  default Entries connectToEntries(List<Integer> ports) {
    return connect(ports);
  }

  /** Returns a client of a map with compare-and-set, once all nodes have joined the cluster. */
  Registers connectToRegisters(List<Integer> ports);

  /** Returns a client of one counter, once all nodes have joined the cluster. */
  default Counter connectToCounter(List<Integer> ports) {
    throw new UnsupportedOperationException("this library cannot update a value with a function");
  }

  /** Returns a client of a map with watches, once a write has succeeded. */
  default WatchedMap connectToWatchedMap(List<Integer> ports) {
    throw new UnsupportedOperationException("this library has no watches");
  }

  /** A linearizable map whose prefixes can be watched. */
  interface WatchedMap extends Closeable {
    void put(String key, byte[] value);

    /** Watches a prefix until this client is closed, and returns once the watch has begun. */
    void watch(String prefix, Runnable onChange);
  }

  /** A number that starts at zero, and that a function updates atomically. Thread-safe. */
  interface Counter extends Closeable {
    /** Adds one, and returns the new value. */
    long increment();
  }

  /** Values that are replaced conditionally. Thread-safe. */
  interface Registers extends Entries {
    boolean compareAndSet(long key, byte[] expected, byte[] value);
  }

  /** The blocking reads and writes of a map. Writes do not return the previous value. */
  interface Entries extends Closeable {
    byte @Nullable [] get(long key);

    void put(long key, byte[] value);
  }

  /** A client of a plain map. */
  interface Client extends Entries {
    CompletionStage<byte @Nullable []> getAsync(long key);

    CompletionStage<?> putAsync(long key, byte[] value);

    CompletionStage<?> putAsync(long key, byte[] value, Duration timeToLive);

    boolean containsKey(long key);

    long size();

    /** Reads all keys and values, and returns the total size of the values. */
    long scan();

    void clear();
  }
}

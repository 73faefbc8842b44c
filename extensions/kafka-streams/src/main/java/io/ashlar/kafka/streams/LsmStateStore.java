package io.ashlar.kafka.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.MemoryBudget;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.errors.TaskCorruptedException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.ChangelogRecordDeserializationHelper;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.apache.kafka.streams.state.internals.StoreQueryUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common base of all three kinds of state store: an {@link LsmStore} in the task's directory,
 * its restoration from the changelog, and the position that interactive queries report.
 *
 * <p><b>Durability.</b> Writes bypass the store's log. After a crash, Kafka replays the changelog
 * from the offset in the {@link CommitState}. With exactly-once processing, the store reports its
 * task as corrupted instead, and Kafka deletes and restores it.
 *
 * <p><b>Threads.</b> One thread at a time writes, and interactive queries read from any thread. A
 * write holds the position's monitor, as Kafka's query code does, so that a result and its position
 * belong together.
 */
abstract class LsmStateStore implements StateStore {
  private static final Logger LOG = LoggerFactory.getLogger(LsmStoreSuppliers.class);

  private static final WriteOptions UNLOGGED = WriteOptions.ofDefaults().with(Durability.NONE);

  /** Keeps batches small, because the memory budget does not count a batch that is being built. */
  static final int MAX_BATCH_BYTES = 16 << 10;

  private final String name;
  private final Set<StoreIterator<?>> iterators = ConcurrentHashMap.newKeySet();

  /** Null unless Kafka regards the store as open. Set after the context and the position. */
  private volatile @Nullable MemoryBudget budget;

  /** Null until the files are opened, and after closing. Written under this object's monitor. */
  private volatile @Nullable LsmStore store;

  /** Set before {@link #store}. */
  private @Nullable CommitState commits;

  private @Nullable StateStoreContext context;
  private Position position = Position.emptyPosition();

  LsmStateStore(String name) {
    this.name = Objects.requireNonNull(name, "name");
  }

  /** Returns the directory in which Kafka's RocksDB store of this name keeps its files. */
  abstract Path rocksDbDirectory(Path taskDirectory);

  /** Completes {@link #init}, before the store is restored. */
  abstract void initialized(StateStoreContext storeContext);

  /** Adds the options that this kind of store needs. */
  void configure(LsmOptionsBuilder options) {}

  /** Prepares the files that have just been opened, before any other use. */
  void prepare(LsmStore files) {}

  /** Returns whether an iterator of a closed store ends, instead of throwing an exception. */
  abstract boolean endsIteratorsWhenClosed();

  /** Adds a record of the changelog to a batch. */
  abstract void restore(Bytes key, byte @Nullable [] value, WriteBatch batch);

  @Override
  public final void init(StateStoreContext storeContext, StateStore root) {
    SupportedSetup.requireSettings(storeContext.appConfigs());
    close();
    Path taskDirectory = storeContext.stateDir().toPath();
    claim(rocksDbDirectory(taskDirectory));
    context = storeContext;
    position = Position.emptyPosition();
    budget = ProcessBudget.acquire(storeContext.appConfigs());
    try {
      initialized(storeContext);
      if (mustDiscardUncommittedWrites()) {
        files(); // Kafka expects a TaskCorruptedException during init, not later.
      }
      storeContext.register(root, (RecordBatchingStateRestoreCallback) this::restoreAll);
    } catch (RuntimeException | Error e) {
      close(); // Kafka closes only the stores that it has registered.
      throw e;
    }
  }

  /**
   * Puts a file in the place of RocksDB's directory, so that switching engines fails loudly:
   * RocksDB cannot open the file, and this store rejects a directory. Otherwise a store without a
   * changelog would be empty after a switch, and outdated after a switch back.
   *
   * <p>The file also names the format of the values, because this store, unlike RocksDB's, cannot
   * add timestamps or headers to existing values.
   */
  private void claim(Path directory) {
    if (Files.isDirectory(directory)) {
      throw new ProcessorStateException(
          directory
              + " contains the state of RocksDB, which Ashlar cannot read. Call"
              + " KafkaStreams.cleanUp() once, so that the store is restored from its changelog");
    }
    try {
      String earlier = Files.exists(directory) ? Files.readString(directory, ISO_8859_1) : "";
      if (!earlier.endsWith("\n")) { // It is missing, or a power loss tore it.
        Files.createDirectories(directory.resolveSibling(""));
        // Earlier releases compare this text byte for byte, so rewording it would break a rollback.
        Files.writeString(
            directory,
            "Ashlar has this store and its offsets, with %s. To change that, call cleanUp() once.\n"
                .formatted(valueFormat()));
      } else if (!earlier.contains(valueFormat())) {
        throw new ProcessorStateException(
            "the store " + name + " has changed the format of its values. " + earlier.strip());
      }
    } catch (IOException e) {
      throw new ProcessorStateException("cannot create " + directory, e);
    }
  }

  /** Returns a name that is stored, so it must not change. No name may contain another one. */
  private String valueFormat() {
    if (this instanceof HeadersBytesStore) {
      return "values with headers";
    }
    return this instanceof TimestampedBytesStore ? "timestamped values" : "plain values";
  }

  /**
   * Returns whether uncommitted writes make the store invalid, as they do with exactly-once
   * processing. A global store, whose task has no partition, is exempt, because it receives only
   * committed records.
   */
  private boolean mustDiscardUncommittedWrites() {
    Object guarantee = context().appConfigs().get(StreamsConfig.PROCESSING_GUARANTEE_CONFIG);
    return String.valueOf(guarantee).trim().equals(StreamsConfig.EXACTLY_ONCE_V2)
        && context().taskId().partition() >= 0;
  }

  /** Returns the files, which are opened at their first use. */
  final LsmStore files() {
    LsmStore open = store;
    if (open == null && !isOpen()) {
      // Taking the monitor here could deadlock with close(), which waits for the caller's iterator.
      throw closed();
    }
    return open != null ? open : openFiles();
  }

  private synchronized LsmStore openFiles() {
    MemoryBudget memory = budget;
    LsmStore open = store;
    if (memory == null) {
      throw closed();
    }
    if (open != null) {
      return open;
    }
    Path directory = context().stateDir().toPath().resolve("ashlar").resolve(name);
    LsmOptionsBuilder options = LsmOptions.builder().memory(memory).writeOptions(UNLOGGED);
    configure(options);
    try {
      open = LsmStore.open(directory, options.build());
      commits = new CommitState(open);
      if (commits.hasUncommittedWrites() && mustDiscardUncommittedWrites()) {
        throw corrupted(
            new ProcessorStateException(
                "the store " + name + " was not closed cleanly, and may have uncommitted writes"));
      }
      position.merge(commits.position());
      prepare(open);
      store = open;
      return open;
    } catch (StorageException e) {
      ProcessorStateException failure =
          new ProcessorStateException("cannot open the store " + name + " in " + directory, e);
      // A process that dies while Kafka deletes the task leaves only some of the files.
      throw e instanceof CorruptionException && mustDiscardUncommittedWrites()
          ? corrupted(failure)
          : failure;
    } finally {
      if (open != null && store == null) {
        open.close();
      }
    }
  }

  private TaskCorruptedException corrupted(ProcessorStateException cause) {
    return new TaskCorruptedException(Set.of(context().taskId()), cause);
  }

  /** Returns the commit state. The files must have been opened. */
  private CommitState commits() {
    return Objects.requireNonNull(commits);
  }

  private void restoreAll(Collection<ConsumerRecord<byte[], byte[]>> records) {
    boolean hasPositions =
        StreamsConfig.InternalConfig.getBoolean(
            context().appConfigs(),
            StreamsConfig.InternalConfig.IQ_CONSISTENCY_OFFSET_VECTOR_ENABLED,
            false);
    synchronized (getPosition()) {
      WriteBatch batch = new WriteBatch();
      for (ConsumerRecord<byte[], byte[]> record : records) {
        ChangelogRecordDeserializationHelper.applyChecksAndUpdatePosition(
            record, hasPositions, position);
        restore(Bytes.wrap(record.key()), record.value(), batch);
        if (batch.sizeBytes() > MAX_BATCH_BYTES) {
          writeAndClear(batch);
        }
      }
      writeAndClear(batch);
    }
  }

  private void writeAndClear(WriteBatch batch) {
    modify(open -> open.write(batch));
    batch.clear();
  }

  /** Adds a change to a batch. As everywhere in Kafka, a null value is a deletion. */
  static void add(byte[] key, byte @Nullable [] value, WriteBatch batch) {
    if (value == null) {
      batch.delete(key);
    } else {
      batch.put(key, value);
    }
  }

  /** Makes a change for the record that is being processed, and advances the position. */
  final void change(Consumer<LsmStore> change) {
    synchronized (getPosition()) {
      modify(change);
      StoreQueryUtils.updatePosition(position, context);
    }
  }

  private void modify(Consumer<LsmStore> change) {
    run(open -> {
      commits().beforeWrite();
      change.accept(open);
    });
  }

  /** Sets a value, or deletes the key if the value is null. */
  final void write(byte[] key, byte @Nullable [] value) {
    change(value == null ? open -> open.delete(key) : open -> open.put(key, value));
  }

  final byte @Nullable [] read(byte[] key) {
    return this.<byte @Nullable []>call(open -> open.get(key));
  }

  final <K> StoreIterator<K> scan(
      ReadOptions bounds, Function<LsmIterator, Supplier<@Nullable KeyValue<K, byte[]>>> entries) {
    return scan(ranges -> entries.apply(ranges.open(bounds)));
  }

  final <K> StoreIterator<K> scan(StoreIterator.Scan<K> scan) {
    files();
    StoreIterator<K> iterator = new StoreIterator<>(this, scan);
    iterators.add(iterator);
    return iterator;
  }

  final void forget(StoreIterator<?> iterator) {
    iterators.remove(iterator);
  }

  /** Warns as Kafka's stores do, because a reversed range usually comes from a serializer. */
  final void warnIfReversed(@Nullable Bytes from, @Nullable Bytes to) {
    if (from != null && to != null && from.compareTo(to) > 0) {
      LOG.warn(
          "A range of the store {} is empty, because its first key sorts after its last. Keys sort"
              + " by their serialized bytes, so negative numbers come after positive ones",
          name);
    }
  }

  final void run(Consumer<LsmStore> action) {
    call(open -> {
      action.accept(open);
      return true;
    });
  }

  /** Uses the store, and translates its exceptions into those that Kafka's callers handle. */
  final <T extends @Nullable Object> T call(Function<LsmStore, T> action) {
    LsmStore open = files();
    try {
      return action.apply(open);
    } catch (StorageException e) {
      throw new ProcessorStateException("the store " + name + " has failed", e);
    } catch (IllegalStateException e) {
      throw store == open ? e : closed(); // A rebalance has closed it during a query.
    }
  }

  private InvalidStateStoreException closed() {
    return new InvalidStateStoreException("Store " + name + " is currently closed");
  }

  final StateStoreContext context() {
    return Objects.requireNonNull(context, "the store has not been initialized");
  }

  @Override
  public final <R> QueryResult<R> query(Query<R> query, PositionBound bound, QueryConfig config) {
    if (isOpen()) {
      files(); // Opening the files loads the position.
    }
    return StoreQueryUtils.handleBasicQueries(query, bound, config, this, position, context);
  }

  @Override
  public final Position getPosition() {
    return position;
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final boolean persistent() {
    return true;
  }

  @Override
  public final boolean isOpen() {
    return budget != null;
  }

  @Override
  @SuppressWarnings("deprecation") // Kafka will drop this method once all stores must return true.
  public final boolean managesOffsets() {
    return true;
  }

  @Override
  public final void commit(Map<TopicPartition, Long> changelogOffsets) {
    if (isOpen()) {
      synchronized (getPosition()) {
        run(open -> commits().commit(changelogOffsets, position));
      }
    }
  }

  @Override
  public final @Nullable Long committedOffset(TopicPartition changelog) {
    files();
    return commits().offset(changelog);
  }

  @Override
  public final synchronized void close() {
    if (!isOpen()) {
      return;
    }
    LsmStore open = store;
    budget = null;
    store = null;
    try (open) {
      if (!iterators.isEmpty()) {
        LOG.warn("Closing {} open iterators of the store {}", iterators.size(), name);
        iterators.forEach(StoreIterator::close);
      }
      if (open != null) {
        commits().beforeClose();
      }
    } catch (StorageException e) {
      throw new ProcessorStateException("cannot close the store " + name, e);
    } finally {
      ProcessBudget.release();
    }
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + "[" + name + "]";
  }
}

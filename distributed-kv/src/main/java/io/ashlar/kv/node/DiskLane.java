package io.ashlar.kv.node;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.node.Outputs.Output;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.Replica;
import io.ashlar.kv.replica.ReplicaSettings;
import io.ashlar.kv.storage.DiskSpace;
import io.ashlar.kv.storage.DiskStore;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.storage.ShardStore;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replica of the buckets on disk, in a thread of its own, so that neither reads nor syncs delay
 * the event loop.
 *
 * <p>The thread handles all batches that have arrived, and writes their changes as one commit. If
 * the commit needs an fsync, a second thread forces it. Only then are its messages released, so no
 * response depends on anything that a crash could undo.
 *
 * <p>One force runs at a time. Meanwhile the first thread collects the next commit, so a slow disk
 * makes the commits larger instead of more frequent. It also responds at once to the reads that
 * depend on {@linkplain Shard#isCommitted neither of the two commits}. Once it has collected a full
 * commit, it stops until the force ends, and the queue of events pushes back.
 */
final class DiskLane implements Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(DiskLane.class);
  private static final int MAX_COMMIT_BYTES = 1 << 20;

  /** On a small disk, the size of a memtable is the size of the disk divided by this number. */
  private static final int MEMTABLES_PER_DISK = 64;

  private static final int MEMTABLES_PER_MEMORY = 16;
  private static final int MIN_MEMTABLE_BYTES = 1 << 16;
  private static final int MAX_MEMTABLE_BYTES = 1 << 26;
  private static final long CLOSE_SECONDS = 10;
  private static final int MIN_SWEPT_LEAVES = 2;

  /** The disk counts as stalled once a tick has been queued for this many heartbeat intervals. */
  private static final int STALL_TICKS = 2;

  /** The state after a commit. */
  record State(Progress progress, long tombstones, boolean isEmpty, @Nullable String failure) {}

  final Replica replica;

  /** The topology in the directory at the start. */
  final Topology storedTopology;

  private final String name;
  private final LsmStore lsm;
  private final DiskSpace space;
  private final DiskStore store;
  private final MemoryBudget budget;
  private final Links links;
  private final Consumer<List<Output>> onCommit;
  private final ExecutorService ownThread;
  private final Executor thread;
  private final ExecutorService ownForceThread;
  private final Executor forceThread;
  private final Executor compactions;
  private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isAwake = new AtomicBoolean();
  private final AtomicBoolean isTickDue = new AtomicBoolean();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean isCompactingGarbage = new AtomicBoolean();

  /** Written by the thread that ends a commit. Commits never overlap. */
  private volatile State state;

  private volatile boolean isFull;

  /** Confined to the event loop. */
  private long missedTicks;

  // The following are confined to the thread.
  private final Outputs held = new Outputs();
  private final Outputs early = new Outputs();

  /** The last force. If it has failed, so has the engine, and no further one begins. */
  private CompletableFuture<?> force = CompletableFuture.completedFuture(null);

  private boolean hasTicked;
  private @Nullable String writeFailure;
  private boolean isSweeping;
  private boolean isClosed;

  /**
   * Opens the directory.
   *
   * @param onCommit is called in one of the lane's threads with the messages to send, and after
   *     changes of the state
   */
  DiskLane(
      KvSettings settings,
      long memoryBytes,
      ReplicaSettings replicaSettings,
      MemoryBudget budget,
      Links links,
      Consumer<List<Output>> onCommit) {
    this.name = settings.name();
    this.budget = budget;
    this.links = links;
    this.onCommit = onCommit;
    Path parent = settings.cluster().directory().orElseThrow();
    StoreKind.NODE.requireNoOtherIn(parent);
    Path directory = parent.resolve("kv");
    long cacheBytes = memoryBytes / 4;
    space = new DiskSpace(parent, () -> settings.machine().usableBytes().applyAsLong(parent));
    LsmOptionsBuilder options =
        LsmOptions.builder()
            .memoryBytes(memoryBytes - cacheBytes)
            .reserveBytes(0) // It would reject tombstones, so DiskSpace takes its place.
            .writeOptions(DiskStore.BUFFERED)
            .clock(settings.clock());
    // The engine keeps the logs of several memtables for reuse, which must not fill a small disk.
    long diskShare = Machine.diskBytes(parent) / MEMTABLES_PER_DISK;
    if (diskShare >= MIN_MEMTABLE_BYTES
        && diskShare
            < Math.min((memoryBytes - cacheBytes) / MEMTABLES_PER_MEMORY, MAX_MEMTABLE_BYTES)) {
      options.memTableBytes(diskShare);
    }
    LsmStore opened = null;
    try {
      opened = settings.machine().stores().apply(directory, options);
      requireCurrentFormat(opened, directory);
      store =
          new DiskStore(
              opened, space, settings.cluster(), settings.machine().bootId().get(), cacheBytes);
      byte[] topology = store.topology();
      storedTopology = topology == null ? Topology.NONE : Topology.read(Fields.input(topology));
    } catch (RuntimeException | Error e) {
      if (opened != null) {
        opened.close();
      }
      if (e instanceof CorruptionException || e instanceof CodecException) {
        throw new KvException(
            directory
                + " cannot be read. Empty it, and the node copies its data from the others: "
                + e.getMessage(),
            e);
      }
      throw e;
    }
    lsm = opened;
    state = new State(Progress.NONE, /* tombstones= */ 0, isEmpty(), /* failure= */ null);
    compactions = settings.machine().occasional(name, "kv-compaction");
    replica = new Replica(replicaSettings, Lane.DISK, store, this);

    ownThread = Executors.newSingleThreadExecutor(Threads.daemonFactory(name + "-kv-disk"));
    Function<String, Executor> simulatedThreads = settings.machine().threads();
    thread = simulatedThreads == null ? ownThread : simulatedThreads.apply("kv-disk");
    ownForceThread = Executors.newSingleThreadExecutor(Threads.daemonFactory(name + "-kv-force"));
    forceThread = simulatedThreads == null ? ownForceThread : simulatedThreads.apply("kv-force");
  }

  /** Starting as an empty node would hide the data of the earlier format, and then delete it. */
  private static void requireCurrentFormat(LsmStore store, Path directory) {
    if (!DiskStore.isReadable(store)) {
      throw new KvException(
          directory
              + " has the data of an earlier release or of another program: use an empty directory");
    }
  }

  /** Returns whether this directory has never held the complete data of its node. */
  private boolean isEmpty() {
    return store.lastCompleteIncarnation(BucketStorage.SYNC) == ShardStore.NO_INCARNATION;
  }

  State state() {
    return state;
  }

  /**
   * Queues a copy of a batch. It is dropped if the disk is far behind, and its sender repeats it.
   */
  void receive(String peer, long epoch, ByteInput batch) {
    int size = batch.remaining();
    if (queuedBytes.get() > 2 * budget.maxQueueBytes()) {
      return;
    }
    byte[] copy = Arrays.copyOfRange(batch.array(), batch.position(), batch.position() + size);
    addQueuedBytes(size);
    submit(() -> {
      addQueuedBytes(-size);
      replica.receive(peer, epoch, Fields.input(copy));
    });
  }

  private void addQueuedBytes(long bytes) {
    queuedBytes.addAndGet(bytes);
    budget.addQueued(bytes);
  }

  void adopt(Topology topology, byte[] encoded) {
    submit(() -> {
      store.putTopology(encoded);
      replica.adopt(topology);
    });
  }

  void connectionChanged(String peer) {
    submit(() -> replica.connectionChanged(peer));
  }

  void tick() {
    if (isTickDue.compareAndSet(false, true)) {
      submit(() -> {
        hasTicked = true;
        checkSpace();
        replica.tick();
        isSweeping = true;
      });
      missedTicks = 0;
    } else {
      missedTicks++;
    }
  }

  private void checkSpace() {
    store.measure();
    if (space.isFull() && !isFull) {
      LOG.warn("{} {}", name, Rejection.DISK_FULL.text);
    }
    isFull = space.isFull();
  }

  /** Returns whether the disk had no room for new values at the last tick. Called by any thread. */
  boolean isFull() {
    return isFull;
  }

  /**
   * Returns whether one of the lane's threads has been stuck for a while. Called in the event loop.
   */
  boolean isStalled() {
    return missedTicks >= STALL_TICKS;
  }

  private void submit(Runnable event) {
    events.add(event);
    wake();
  }

  private void wake() {
    if (isAwake.compareAndSet(false, true)) {
      try {
        thread.execute(this::turn);
      } catch (RejectedExecutionException e) {
        events.clear(); // The lane is closed.
      }
    }
  }

  private void turn() {
    isAwake.set(false);
    if (isClosed) {
      events.clear();
      return;
    }
    boolean isForcing = !force.isDone();
    if (!isForcing && !force.isCompletedExceptionally()) {
      store.onForced();
    }
    // A commit that has failed is still there, and must not keep requests from being rejected.
    int commitLimit = (isForcing ? 0 : store.uncommittedBytes()) + MAX_COMMIT_BYTES;
    for (Runnable event; hasRoom(commitLimit) && (event = events.poll()) != null; ) {
      runLoggingFailure(event);
    }
    List<Output> responses = early.take();
    if (!responses.isEmpty()) {
      release(responses);
    }
    if (replica.isTicking()) {
      runLoggingFailure(replica::continueTick);
    }
    if (!isForcing) {
      sweepAndCommit();
    }
    boolean canContinue =
        isForcing ? hasRoom(commitLimit) && !events.isEmpty() : isSweeping || !events.isEmpty();
    if (canContinue || replica.isTicking()) {
      wake();
    }
  }

  private boolean hasRoom(int commitLimit) {
    return store.uncommittedBytes() < commitLimit && outputBytes() < MAX_COMMIT_BYTES;
  }

  private long outputBytes() {
    return held.bytes() + early.bytes();
  }

  private void sweepAndCommit() {
    if (hasTicked) { // A tick ends only between two forces, so one that hangs counts as a stall.
      hasTicked = false;
      isTickDue.set(false);
    }
    if (isSweeping) {
      isSweeping = false;
      // Calls wait for the sweep, so it is short. It grows with their writes, to keep up with them.
      int leaves = Math.min(MIN_SWEPT_LEAVES + store.uncommittedCells(), Shard.MAX_SWEPT_LEAVES);
      runLoggingFailure(() -> isSweeping = replica.sweep(leaves));
    }
    commit();
  }

  private void runLoggingFailure(Runnable event) {
    try {
      event.run();
    } catch (RuntimeException e) {
      LOG.error("{} has dropped a batch of messages, and continues", name, e);
    }
  }

  private void commit() {
    List<Output> outputs = held.take();
    boolean needsForce;
    try {
      needsForce = write();
      writeFailure = null;
    } catch (RuntimeException e) {
      onFailure(e, outputs);
      return;
    }
    replica.setWritable(true);
    State next =
        new State(replica.progress(), replica.tombstones(), isEmpty(), replica.readFailure());
    if (needsForce) {
      force =
          CompletableFuture.runAsync(
              () -> {
                store.force();
                publish(next, outputs);
              },
              forceThread);
      CompletableFuture<?> _ = force.whenComplete((_, _) -> wake());
    } else {
      publish(next, outputs);
    }
  }

  /** Writes the changes, and returns whether they need a force. */
  private boolean write() {
    if (force.isCompletedExceptionally()) {
      Throwable failure = force.exceptionNow();
      throw new StorageException(String.valueOf(failure.getMessage()), failure);
    }
    store.write();
    Runnable compaction = store.takeCompaction();
    if (compaction != null) {
      compactions.execute(() -> compact(compaction));
    }
    if (isFull) {
      compactGarbage();
    }
    return store.beginForce();
  }

  private void onFailure(RuntimeException failure, List<Output> outputs) {
    boolean isFirst = writeFailure == null;
    if (isFirst) {
      LOG.error("{} cannot write to its disk, and rejects requests", name, failure);
    }
    writeFailure =
        "cannot write to its disk: free space, and restart it if it does not recover ("
            + failure.getMessage()
            + ")";
    replica.setWritable(false);
    State last = state;
    publish(
        new State(last.progress, replica.tombstones(), last.isEmpty, writeFailure),
        isFirst ? List.of() : outputs); // Later turns produce only rejections.
  }

  private void publish(State next, List<Output> outputs) {
    State last = state;
    state = next;
    if (!outputs.isEmpty() || !next.progress.hasSameEffect(last.progress)) {
      release(outputs);
    }
  }

  private void release(List<Output> outputs) {
    outputs.forEach(output -> budget.addQueued(output.batch().size()));
    onCommit.accept(outputs);
  }

  /** Frees the space of deleted values now, which the engine would do only after more writes. */
  private void compactGarbage() {
    Runnable compaction = isCompactingGarbage.get() ? null : store.takeGarbageCompaction();
    if (compaction != null) {
      isCompactingGarbage.set(true);
      compactions.execute(() -> {
        compact(compaction);
        isCompactingGarbage.set(false);
      });
    }
  }

  private void compact(Runnable compaction) {
    try {
      compaction.run();
    } catch (RuntimeException e) {
      LOG.info(
          "{} cannot reclaim the space of deleted data now, and will retry: {}",
          name,
          e.getMessage());
    }
  }

  @Override
  public ByteOutput to(String peer, Lane lane, int size) {
    return held.to(peer, lane, size);
  }

  @Override
  public ByteOutput beforeCommit(String peer, int size) {
    return early.to(peer, Lane.COORDINATOR, size);
  }

  @Override
  public boolean isCongested(String peer) {
    return outputBytes() > MAX_COMMIT_BYTES || links.isCongested(peer) || budget.hasLongQueues();
  }

  /** Syncs and closes the directory. Waits uninterruptibly, for at most {@link #CLOSE_SECONDS}. */
  void close() {
    CompletableFuture<Boolean> done = CompletableFuture.supplyAsync(this::end, thread);
    ownThread.shutdown();
    if (!Blocking.join(done.completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS))) {
      LOG.warn(
          "{} was closed before its data was synced. It will run crash recovery at its next start",
          name);
    }
  }

  private boolean end() {
    isClosed = true;
    ownForceThread.close();
    try (lsm) {
      store.end();
      return true;
    } catch (RuntimeException e) {
      LOG.warn("{} cannot close its directory", name, e);
      return false;
    }
  }
}

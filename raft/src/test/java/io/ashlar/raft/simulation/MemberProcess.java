package io.ashlar.raft.simulation;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.core.LogRead;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.ReplicatedState;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.VoteResponse;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The process of one member: builds a {@link RaftNode} at each start, and reports what it does to
 * the {@link Audit}. Like a supervisor, it restarts the machine after an I/O error.
 */
final class MemberProcess implements NodeProgram {
  private static final int OPERATIONS_PER_IMAGE = 400;
  private static final int NAMES_PER_IMAGE = 10;
  private static final int READS_PER_SLOW_READ = 8;
  private static final int LATE_SNAPSHOT_MILLIS = 20;
  private static final List<CrashPolicy> POWER_LOSSES =
      List.of(CrashPolicy.LOSE_UNSYNCED, CrashPolicy.RANDOM_SUBSET, CrashPolicy.REORDERED);

  private final int number;
  private final ClusterPlan plan;
  private final Audit audit;
  private final OpenMachines machines;
  private final Supplier<LinkConditions> conditions;

  /** Of all incarnations: a dead process closes nothing, but this JVM must release its locks. */
  private final List<MemberStorage> logs = new ArrayList<>();

  private @Nullable Incarnation current;
  private boolean isPrepared;
  private boolean wasChanged;

  /** The name under which the process runs, if that is not the name of its machine. */
  private @Nullable String alias;

  /** The last alias, which is kept after the process has returned to its own name. */
  private @Nullable String lastAlias;

  /** Is applied to the directory before the next start. */
  private @Nullable DirectoryChange change;

  private long diskDelayMillis;
  private ReadFaults readFaults = ReadFaults.NONE;

  /** Something that an operator or a fault does to the directory of a stopped member. */
  interface DirectoryChange {
    void apply(Path directory) throws IOException;
  }

  /**
   * What happens to the reads of old entries and of pieces of snapshots.
   *
   * @param maxDelayMillis a slow read takes up to this time, in which the log can change
   * @param failureRarity one in so many reads of the log fails; 0 for none
   */
  record ReadFaults(int maxDelayMillis, int failureRarity) {
    static final ReadFaults NONE = new ReadFaults(0, 0);
  }

  MemberProcess(int number, ClusterPlan plan, Audit audit, Supplier<LinkConditions> conditions) {
    this.conditions = conditions;
    this.number = number;
    this.plan = plan;
    this.audit = audit;
    this.machines = new OpenMachines(plan.machines());
  }

  @Override
  public void start(SimulatedNode node) throws IOException {
    machines.close(); // Not at the crash, which can strike within a call of the state machine.
    Path directory = node.fileSystem().getPath("/");
    if (plan.start() > 0 && number <= plan.size() && !isPrepared) {
      isPrepared = true;
      prepare(directory.resolve("raft"), node.name());
    }
    DirectoryChange due = change;
    if (due != null) {
      wasChanged = true;
      due.apply(directory);
      ((CrashFileSystem) node.fileSystem()).sync();
      if (!node.isUp()) {
        return; // Killed meanwhile, so the change has not reached the disk of the next start.
      }
      change = null;
    }
    String name = alias == null ? node.name() : alias;
    Incarnation started = new Incarnation(node);
    current = started;
    RaftNodeBuilder builder =
        RaftNode.builder(Cluster.of(name, plan.members(number)).withDirectory(directory))
            .founders(
                number > plan.size()
                    ? new String[0]
                    : plan.names().subList(0, plan.size()).toArray(String[]::new))
            .serveClients()
            .stateMachine(started.machine)
            .electionTimeout(plan.electionTimeout())
            .maxLogBytes(plan.maxLogBytes())
            .transport(new LossyTransport(SimulatedTransport.of(node), conditions, node.random()))
            .executors(started::executor)
            .ticker(node.clock().ticker())
            .random(node.random());
    instrument(builder, started);
    try {
      started.raft = builder.build();
    } catch (StorageException e) {
      if (!String.valueOf(e.getMessage()).contains("belongs to the member")) {
        throw e;
      }
      SnapshotStore.delete(directory.resolve("raft")); // as the operator does after this message
      started.raft = builder.build();
    }
    if (!wasChanged && node.isUp() && Files.exists(directory.resolve("raft.corrupt"))) {
      throw new AssertionError("a crash has corrupted the directory of " + name);
    }
    ((CrashFileSystem) node.fileSystem()).onOperation(started::beforeOperation);
    ((CrashFileSystem) node.fileSystem()).inject(FileFault.ioError(), started::failsRead);
    SeededRandom random = node.random().fork("disk errors");
    if (plan.diskErrors()
        && random.nextInt(8) == 0
        && node.fileSystem() instanceof CrashFileSystem disk) {
      started.hasFaultyDisk = true;
      disk.injectAt(1 + random.nextInt(300), FileFault.ioError(), OperationKind.FORCE);
    }
  }

  /** Shrinks the member's buffers and audits it, through a hook that is not part of the API. */
  private void instrument(RaftNodeBuilder builder, EngineObserver observer) {
    try {
      Method hook =
          RaftNodeBuilder.class.getDeclaredMethod("instrument", Tuning.class, EngineObserver.class);
      hook.setAccessible(true);
      hook.invoke(builder, plan.tuning(), observer);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the simulation must have the same version as ashlar-raft", e);
    }
  }

  /** Writes the directory of a member whose log begins after an empty snapshot. */
  private void prepare(Path directory, String name) throws IOException {
    try (MemberStorage storage = MemberStorage.open(directory, plan.tuning().segmentBytes())) {
      SnapshotStore snapshots = new SnapshotStore(directory.resolve("snapshots"));
      Path folder = snapshots.begin();
      machines.create().snapshot(folder).write();
      ReplicatedState.writeEpoch(folder, plan.prepared(), plan.start());
      storage.write(MemberRecord.create("default", name, number));
      SnapshotMark mark = snapshots.complete(folder, number, plan.start(), plan.start()).mark();
      storage.write(new Persist(1, plan.start(), 0, mark, List.of()), EncodedEntries.of(List.of()));
      storage.sync();
    }
  }

  @Override
  public void crashed(SimulatedNode node, CrashKind kind) {
    current = null;
  }

  /** Returns the member, or null if it is down. */
  @Nullable RaftNode raft() {
    return current == null ? null : current.raft;
  }

  /** Returns the state machine, or null if the member is down. */
  @Nullable StateMachine machine() {
    return current == null ? null : current.machine;
  }

  void changeDirectory(DirectoryChange next) {
    change = next;
  }

  boolean hasPendingChange() {
    return change != null;
  }

  void setAlias(@Nullable String name) {
    alias = name;
    lastAlias = name == null ? lastAlias : name;
  }

  /** Returns whether the process runs, or has run, as a twin of the given member. */
  boolean wasTwinOf(String name) {
    return name.equals(lastAlias);
  }

  /** Sets the time that each write of the log takes in addition. */
  void setDiskDelay(long millis) {
    diskDelayMillis = millis;
  }

  void setReadFaults(ReadFaults faults) {
    readFaults = faults;
  }

  /** Rejects all writes for a while. A member that stops because of that restarts with space. */
  void fillDisk(long millis) {
    Incarnation running = current;
    if (running != null && running.node.fileSystem() instanceof CrashFileSystem disk) {
      running.hasFaultyDisk = true;
      disk.inject(FileFault.noSpace(), OperationKind.WRITE);
      running.node.executor().schedule(disk::clearFaults, millis, TimeUnit.MILLISECONDS);
    }
  }

  /** Stops the disk until the next restart. */
  void hangDisk() {
    if (current != null) {
      current.hasHungDisk = true;
    }
  }

  /** Releases the directory and the state machine, after the simulation. */
  void release() {
    machines.close();
    for (MemberStorage log : logs) {
      try {
        log.close();
      } catch (StorageException e) {
        // The disk of a dead process accepts nothing more.
      }
    }
  }

  /** One run of the process. What it does after its crash, within the same event, is ignored. */
  private final class Incarnation implements EngineObserver {
    final SimulatedNode node;
    final StateMachine machine = machines.create();
    @Nullable RaftNode raft;
    boolean hasFaultyDisk;
    boolean hasHungDisk;

    private final SeededRandom images;
    private boolean hasRemovedAName;
    private final SeededRandom reads;
    private boolean isReadFailing;
    private boolean hasFailedRead;
    private @Nullable StoredState found;

    Incarnation(SimulatedNode node) {
      this.node = node;
      this.images = node.random().fork("images");
      this.reads = node.random().fork("reads");
    }

    void beforeOperation(FileOperation operation) {
      if (images.nextInt(hasRemovedAName ? NAMES_PER_IMAGE : OPERATIONS_PER_IMAGE) == 0) {
        checkImage(POWER_LOSSES.get(images.nextInt(POWER_LOSSES.size())));
      }
      hasRemovedAName =
          operation.kind() == OperationKind.DELETE || operation.kind() == OperationKind.RENAME;
    }

    /** Recovers a copy of the disk. Real crashes are too rare to meet a missing fsync. */
    private void checkImage(CrashPolicy policy) {
      if (!isAlive() || raft == null || hasFaultyDisk) {
        return;
      }
      Path copy = ((CrashFileSystem) node.fileSystem()).crash(policy, images).getPath("/raft");
      try (MemberStorage storage = MemberStorage.open(copy, plan.tuning().segmentBytes())) {
        Objects.requireNonNull(storage.member(), "the member's id");
        long snapshot = storage.stored().snapshotIndex();
        if (snapshot > 0) {
          new SnapshotStore(copy.resolve("snapshots")).verify(snapshot);
        }
        audit.wouldRecover(number, StoredLogs.readAll(storage));
      } catch (RuntimeException e) {
        audit.wouldBeCorrupt(number, e);
      }
    }

    Executor executor(String purpose) {
      ScheduledExecutorService thread = node.executor(purpose);
      if (purpose.equals("reads")) {
        return task -> scheduleRead(thread, task);
      } else if (purpose.equals("snapshots") && machine instanceof DurableStateMachine) {
        // Its snapshot tasks may see later commands, and only do if they are late.
        return task -> thread.schedule(task, LATE_SNAPSHOT_MILLIS, TimeUnit.MILLISECONDS);
      } else if (!purpose.equals("disk")) {
        return thread;
      }
      return task -> {
        if (diskDelayMillis > 0 && !hasHungDisk) {
          thread.schedule(task, diskDelayMillis, TimeUnit.MILLISECONDS);
        } else if (!hasHungDisk) {
          thread.execute(task);
        }
      };
    }

    private void scheduleRead(ScheduledExecutorService thread, Runnable task) {
      ReadFaults faults = readFaults;
      boolean isSlow = faults.maxDelayMillis() > 0 && reads.nextInt(READS_PER_SLOW_READ) == 0;
      boolean fails = faults.failureRarity() > 0 && reads.nextInt(faults.failureRarity()) == 0;
      Runnable read =
          () -> {
            isReadFailing = fails;
            task.run();
            isReadFailing = false;
          };
      thread.schedule(
          read, isSlow ? reads.nextInt(faults.maxDelayMillis()) : 0, TimeUnit.MILLISECONDS);
    }

    boolean failsRead(FileOperation operation) {
      boolean fails =
          isReadFailing
              && operation.kind() == OperationKind.READ
              && operation.path().endsWith(".log");
      hasFailedRead |= fails;
      return fails;
    }

    private boolean isAlive() {
      return current == this && node.isUp();
    }

    @Override
    public void opened(MemberStorage storage) {
      logs.add(storage);
      found = StoredLogs.readAll(storage);
    }

    @Override
    public void joined(int id, StoredState stored) {
      if (isAlive()) {
        audit.started(number, id, Objects.requireNonNull(found));
      }
    }

    @Override
    public void reincarnated(int id) {
      if (isAlive()) {
        audit.reincarnated(number, id);
      }
    }

    @Override
    public void drained(RaftCore core, Output output) {
      if (isAlive()) {
        audit.drained(number, core, output);
      }
    }

    @Override
    public void persisted() {
      if (isAlive()) {
        audit.persisted(number);
      }
    }

    @Override
    public void sent(Message message, int bytes) {
      if (isAlive()) {
        audit.sent(number, message, bytes);
      }
      if (message instanceof VoteResponse vote && vote.granted() && !vote.preVote()) {
        checkImage(CrashPolicy.LOSE_UNSYNCED);
      }
    }

    @Override
    public void read(LogRead read, boolean isSuccessful) {
      if (isAlive()) {
        audit.readEntries(number, read, isSuccessful);
      }
    }

    @Override
    public void applied(Entry entry, byte @Nullable [] result) {
      if (isAlive()) {
        audit.applied(number, entry, result);
      }
    }

    @Override
    public void restored(SnapshotMark snapshot) {
      if (isAlive()) {
        audit.restored(number, snapshot);
      }
    }

    @Override
    public void failed(Throwable cause) {
      node.executor()
          .execute(() -> {
            if (!(hasFaultyDisk || hasFailedRead) || !(cause instanceof StorageException)) {
              throw new AssertionError(node.name() + " has stopped: " + cause, cause);
            }
            // The disk may have dropped what it could not write.
            node.crash(CrashKind.POWER_LOSS);
            node.restart();
          });
    }
  }
}

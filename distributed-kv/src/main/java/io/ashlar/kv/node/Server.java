package io.ashlar.kv.node;

import static io.ashlar.kv.protocol.Message.NO_CALL;
import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.NodeState;
import io.ashlar.kv.control.Controller;
import io.ashlar.kv.control.MetadataGroup;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.replica.Replica;
import io.ashlar.kv.replica.ReplicaSettings;
import io.ashlar.kv.replica.ReplicaStats;
import io.ashlar.kv.storage.MemoryStore;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.Addresses;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.peer.Peers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts that a node has and a client lacks: replicas, a member of the metadata group, and
 * heartbeats. Confined to the event loop, except where a method says otherwise.
 */
public final class Server implements Controller.Environment {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final long MIN_REPORTED_TOMBSTONES = 1_000;

  /** The engine around a server. */
  interface Loop {
    Topology topology();

    void adopt(Topology topology);

    void execute(Runnable task);

    /** Returns the value of {@link Heartbeat#isHandingOver}. */
    boolean isHandingOver();

    /** Runs a task after the connections and timers have had their turn. */
    void executeLater(Runnable task);
  }

  public final ReplicaStats stats = new ReplicaStats();

  private final KvSettings settings;
  private final NodeSettings options;
  private final long run;
  private final Loop loop;
  private final Links links;
  private final MemoryBudget budget;
  private final Replica memory;
  private final @Nullable DiskLane disk;
  private final MetadataGroup group;
  private final Controller controller;

  private @Nullable Heartbeat lastHeartbeat;
  private @Nullable String fenceReason;
  private boolean isSweeping;
  private long reportedTombstones;

  // The following are read by any thread.
  private volatile ClusterTime time = ClusterTime.UNKNOWN;
  private volatile NodeState state = NodeState.STARTING;
  private volatile long tombstones;
  private volatile int divergedShards;

  /** Opens the directory, and leaves nothing open if that fails. Called by the builder's thread. */
  Server(
      KvSettings settings,
      NodeSettings options,
      long run,
      Peers peers,
      Links links,
      MemoryBudget budget,
      Loop loop) {
    this.settings = settings;
    this.options = options;
    this.run = run;
    this.loop = loop;
    this.links = links;
    this.budget = budget;
    ReplicaSettings replicas =
        new ReplicaSettings(
            settings.name(),
            run,
            settings.timeout(),
            settings.maxClockSkew(),
            options.repairBytesPerSecond(),
            settings.clock(),
            settings.ticker(),
            () -> time,
            stats);
    memory = new Replica(replicas, Lane.MEMORY, new MemoryStore(budget), links);
    disk =
        settings.cluster().directory().isEmpty()
            ? null
            : new DiskLane(
                settings,
                options.storeMemoryBytes(),
                replicas,
                budget,
                links,
                outputs -> loop.execute(() -> send(outputs)));
    RandomGenerator random = new SplittableRandom(settings.random().nextLong());
    try {
      group =
          new MetadataGroup(
              peers,
              storedTopology(),
              settings.machine().occasional(settings.name(), "kv-group"),
              builder ->
                  settings
                      .machine()
                      .groupOptions()
                      .apply(
                          builder
                              .ticker(settings.ticker())
                              .random(new SplittableRandom(random.nextLong()))),
              topology -> loop.execute(() -> loop.adopt(topology)),
              () -> loop.execute(this::announce));
    } catch (RuntimeException | Error e) {
      if (disk != null) {
        disk.close();
      }
      throw e;
    }
    controller =
        new Controller(settings.cluster().members().keySet(), links, group, this, settings.nanos());
  }

  Topology storedTopology() {
    return disk == null ? Topology.NONE : disk.storedTopology;
  }

  Handshake handshake() {
    String placement = options.partitions() + " partitions on " + options.hosts();
    return new Handshake(topology().clusterId(), disk != null, placement);
  }

  boolean servesClients() {
    return options.servesClients();
  }

  @Override
  public Topology topology() {
    return loop.topology();
  }

  @Override
  public TopologyBuilder bootstrap() {
    Map<Host, String> addresses = new LinkedHashMap<>();
    for (Host host : options.hosts()) {
      addresses.put(
          host,
          Addresses.format(Objects.requireNonNull(settings.cluster().members().get(host.name()))));
    }
    long clusterId = Murmur3.hash64(run) | 1; // Never 0, which means "no cluster".
    return TopologyBuilder.bootstrap(clusterId, options.partitions(), disk != null, addresses);
  }

  @Override
  public void adopt(Topology topology) {
    loop.adopt(topology);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /** Fences this node if it has a directory and the cluster has none, or the reverse. */
  void fenceIfStorageDiffers(Topology topology) {
    if (topology.hasDirectories() != (disk != null)) {
      fence(
          (disk == null
                  ? "has no directory, but its cluster keeps data on disk"
                  : "has a directory, but its cluster keeps data only in memory")
              + ": start it as before. To change that, back the cluster up and restore it into a new one");
    }
  }

  /** Fails this node until it is restarted. It keeps its data, and adopts no further topology. */
  void fence(String reason) {
    if (fenceReason == null) {
      fenceReason = reason;
      LOG.error("{} {}", settings.name(), reason);
    }
  }

  @Override
  public boolean isFenced() {
    return fenceReason != null;
  }

  @Override
  public long run() {
    return run;
  }

  /** The engine has adopted a topology. */
  void adopted(Topology topology, byte[] encoded) {
    memory.adopt(topology);
    if (disk != null) {
      disk.adopt(topology, encoded);
    }
    announce();
  }

  void connected(Neighbor neighbor) {
    sendHeartbeat(neighbor, Fields.encode(heartbeat()::write));
    connectionChanged(neighbor);
  }

  void connectionChanged(Neighbor neighbor) {
    if (!neighbor.isClient()) {
      memory.connectionChanged(neighbor.name);
      if (disk != null) {
        disk.connectionChanged(neighbor.name);
      }
    }
  }

  void receive(Neighbor from, Lane lane, long epoch, ByteInput batch) {
    if (lane == Lane.MEMORY) {
      memory.receive(from.name, epoch, batch);
    } else if (disk != null) {
      disk.receive(from.name, epoch, batch);
    }
  }

  private void send(List<Outputs.Output> outputs) {
    for (Outputs.Output output : outputs) {
      ByteOutput batch = output.batch();
      links
          .to(output.peer(), output.lane(), batch.size())
          .writeBytes(batch.array(), 0, batch.size());
      budget.addQueued(-batch.size());
    }
  }

  void onRequest(Neighbor from, long call, Request request) {
    controller.onRequest(from, call, request);
  }

  void onHeartbeat() {
    controller.step();
  }

  /** Does periodic work. */
  void tick(ClusterTime now) {
    time = now;
    divergedShards = progress().unrepairable();
    memory.tick();
    tombstones = memory.tombstones() + (disk == null ? 0 : disk.state().tombstones());
    warnOfTombstones();
    if (disk != null) {
      disk.tick();
    }
    if (!isSweeping) {
      sweep();
    }
    announce();
    controller.tick(settings.nanos());
  }

  /** Warns whenever the tombstones have doubled while an absent member blocks their purge. */
  private void warnOfTombstones() {
    List<String> absent =
        topology().members().stream()
            .map(Member::name)
            .filter(name ->
                StatusReports.stateOf(topology(), name, links.heartbeatOf(name))
                    != NodeState.SERVING)
            .toList();
    if (absent.isEmpty() || state != NodeState.SERVING) {
      reportedTombstones = 0;
    } else if (tombstones >= Math.max(MIN_REPORTED_TOMBSTONES, 2 * reportedTombstones)) {
      reportedTombstones = tombstones;
      LOG.warn(
          "{} keeps {} tombstones of deleted and expired keys until these nodes serve again: {}. Start or replace them before the tombstones fill the store",
          settings.name(),
          tombstones,
          absent);
    }
  }

  private void sweep() {
    isSweeping = memory.sweep(Shard.MAX_SWEPT_LEAVES);
    if (isSweeping) {
      loop.executeLater(() -> {
        memory.continueTick();
        sweep();
      });
    }
  }

  /** Reports progress immediately, because a start, a move or a new proposer waits for it. */
  void endTurn() {
    if (lastHeartbeat != null
        && (!lastHeartbeat.progress().hasSameEffect(progress())
            || lastHeartbeat.isHandingOver() != loop.isHandingOver())) {
      announce();
    }
  }

  /** Returns how many shards this node still has to copy. */
  public Progress progress() {
    return disk == null ? memory.progress() : memory.progress().plus(disk.state().progress());
  }

  private @Nullable String failure() {
    return fenceReason != null || disk == null ? fenceReason : disk.state().failure();
  }

  private Heartbeat.Health health() {
    if (failure() != null) {
      return Heartbeat.Health.FAILED;
    }
    return disk != null && disk.isStalled() ? Heartbeat.Health.STALLED : Heartbeat.Health.OK;
  }

  private Heartbeat heartbeat() {
    return group.heartbeat(
        settings.clock().millis(),
        settings.nanos(),
        run,
        topology(),
        health(),
        disk != null && disk.state().isEmpty(),
        loop.isHandingOver(),
        new Heartbeat.Memory(budget.stored(), budget.limit()),
        progress());
  }

  /** Sends a heartbeat to all neighbors, and updates the state of this node from it. */
  private void announce() {
    Heartbeat heartbeat = heartbeat();
    lastHeartbeat = heartbeat;
    byte[] bytes = Fields.encode(heartbeat::write);
    links.all().forEach(neighbor -> sendHeartbeat(neighbor, bytes));
    NodeState next = StatusReports.stateOf(topology(), settings.name(), heartbeat);
    if (next != state) {
      state = next;
      LOG.info("{} {}", settings.name(), explainState());
    }
  }

  private void sendHeartbeat(Neighbor neighbor, byte[] heartbeat) {
    Message.write(
        links.to(neighbor, Lane.CONTROL, heartbeat.length),
        MessageType.HEARTBEAT,
        NO_CALL,
        /* key= */ null,
        NO_NUMBER,
        heartbeat);
  }

  /** Called by any thread. */
  public NodeState state() {
    return state;
  }

  /** Called by any thread. */
  public long tombstones() {
    return tombstones;
  }

  /** Called by any thread. */
  public int divergedShards() {
    return divergedShards;
  }

  /** Describes the state, in words that follow the node's name. */
  String explainState() {
    Progress progress = progress();
    return switch (state) {
      case STARTING ->
          topology().exists()
              ? "is starting: it serves after the metadata group has registered this start. If most nodes have lost their directories, call KvStore.recoverMetadata"
              : "is starting, and knows no cluster yet: a new one forms when all of %s run, and an existing one must join this node"
                  .formatted(settings.cluster().members().keySet());
      case CATCHING_UP ->
          // The count of shards means nothing until the disk thread has adopted this incarnation.
          progress.incarnation() == 0
              ? "begins to catch up, and does not count toward quorums"
              : progress.toCatchUp() == 0
                  ? "has caught up, and waits for the metadata group to confirm that"
                  : "is catching up on %d shards, and does not count toward quorums. It needs most replicas of each to be complete, or all to be connected"
                      .formatted(progress.toCatchUp());
      case FAILED -> String.valueOf(failure());
      case NOT_A_MEMBER -> "is not a member of the cluster, and holds no data: join it, or stop it";
      default ->
          "is serving"
              + (health() == Heartbeat.Health.STALLED ? " with a stalled disk" : "")
              + (disk != null && disk.isFull() ? ", but its disk is too full for new values" : "")
              + (progress.toCopy() == 0
                  ? ""
                  : ", and has " + progress.toCopy() + " shards left to copy")
              + (progress.unrepairable() == 0
                  ? ""
                  : ", but "
                      + progress.unrepairable()
                      + " shards have diverged from other replicas: see its log");
    };
  }

  String describeGroup() {
    return group.describe();
  }

  /** Returns the shards, so that tests can inspect them while the node is paused. */
  public List<Shard> shards() {
    return Stream.concat(
            memory.shards().stream(), disk == null ? Stream.of() : disk.replica.shards().stream())
        .toList();
  }

  /** Stops the member of the group, which needs the event loop. Blocks. */
  void closeGroup() {
    group.close();
  }

  /** Closes the directory, after the end of the event loop's work. Blocks. */
  void closeDisk() {
    if (disk != null) {
      disk.close();
    }
  }
}

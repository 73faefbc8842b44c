package io.ashlar.kv.topology;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.allocation.Allocation;
import io.ashlar.kv.allocation.Quotas;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.placement.PartitionTable;
import io.ashlar.kv.protocol.Message;
import io.ashlar.network.Addresses;
import io.ashlar.network.name.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the next topology. A method that throws a {@link KvException} leaves the builder unusable.
 * Not thread-safe.
 */
public final class TopologyBuilder {
  /** The maximum number of members, which the connections of the metadata group impose. */
  public static final int MAX_MEMBERS = 99;

  public static final int MAX_REPLICAS = 16;

  public static final int DEFAULT_REPLICAS = 3;

  /** Even an empty bucket costs memory for its shards, and a message to each peer every second. */
  private static final int MAX_BUCKETS = 500;

  /** A value stores the version of its type in one signed byte. */
  private static final int MAX_TYPES = 127;

  private final Topology base;
  private final SortedMap<String, Member> members = new TreeMap<>();
  private final SortedMap<String, BucketDefinition> buckets = new TreeMap<>();
  private final SortedMap<Integer, List<ReplicaSet>> tables;
  private Lineage lineage;
  private int lastId;
  private boolean isChanged;
  private boolean hasNewEpoch;
  private boolean hasNewLayout;

  public TopologyBuilder(Topology base) {
    this.base = base;
    base.members().forEach(member -> members.put(member.name(), member));
    base.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));
    tables = new TreeMap<>(base.tables());
    lineage = base.lineage();
    lastId = base.lastId();
  }

  /** Returns the draft of a cluster's first topology. */
  public static TopologyBuilder bootstrap(
      long clusterId, int partitions, boolean hasDirectories, Map<Host, String> addresses) {
    List<Member> members = new ArrayList<>();
    addresses.forEach((host, address) ->
        members.add(
            new Member(
                members.size() + 1,
                host,
                address,
                Member.Role.ACTIVE,
                /* run= */ 0,
                /* incarnation= */ 0,
                /* served= */ 0)));
    // A client that outlives a cluster must not find its epoch in the next one.
    long epoch = Topology.firstEpoch(clusterId);
    TopologyBuilder draft =
        new TopologyBuilder(
            new Topology(
                clusterId,
                /* generation= */ 0,
                /* founders= */ List.of(),
                /* version= */ 0,
                epoch,
                epoch,
                partitions,
                hasDirectories,
                members.size(),
                members,
                List.of(),
                new TreeMap<>(),
                Lineage.EMPTY));
    draft.isChanged = true;
    return draft;
  }

  /**
   * Returns the same topology for a new metadata group that replaces a lost one. The version does
   * not change, so any change that the old group has committed meanwhile counts as newer.
   */
  public static Topology nextGeneration(Topology last) {
    List<String> founders =
        last.members().stream().map(Member::name).limit(Topology.MAX_VOTERS).toList();
    return new TopologyBuilder(last).build(last.version(), last.generation() + 1, founders);
  }

  /** Makes this the first topology that a new generation of the group commits. */
  public TopologyBuilder confirm() {
    isChanged = true;
    return this;
  }

  /** Records the run id of the process that proposes this topology. */
  public TopologyBuilder proposedBy(long run) {
    lineage = base.lineage().append(base.version() + 1, run);
    return this;
  }

  public boolean isChanged() {
    return isChanged;
  }

  public Topology build() {
    return isChanged ? build(base.version() + 1, base.generation(), List.of()) : base;
  }

  private Topology build(long version, int generation, List<String> founders) {
    long epoch = base.epoch() + (hasNewEpoch || hasNewLayout ? 1 : 0);
    return new Topology(
        base.clusterId(),
        generation,
        founders,
        version,
        epoch,
        hasNewLayout ? epoch : base.layout(),
        base.partitions(),
        base.hasDirectories(),
        lastId,
        List.copyOf(members.values()),
        List.copyOf(buckets.values()),
        tables,
        lineage);
  }

  private void put(Member member) {
    isChanged |= !member.equals(members.put(member.name(), member));
  }

  /** Begins an incarnation. The new epoch voids the acknowledgements of calls in progress. */
  public void register(Member member, long run, String address) {
    hasNewEpoch = true;
    put(
        new Member(
            member.id(),
            member.host(),
            address,
            member.role(),
            run,
            base.epoch() + 1,
            member.served()));
  }

  /** Marks a member's incarnation as caught up, so that it counts toward quorums. */
  public void serve(Member member) {
    put(
        new Member(
            member.id(),
            member.host(),
            member.address(),
            member.role(),
            member.run(),
            member.incarnation(),
            member.incarnation()));
  }

  /** Switches all partitions to their targets. */
  public void endMove() {
    members.values().removeIf(Member::isLeaving);
    members.replaceAll((name, member) -> member.with(Member.Role.ACTIVE));
    tables.replaceAll((replicas, table) ->
        table.stream().map(set -> new ReplicaSet(set.target(), set.target())).toList());
    isChanged = true;
    hasNewLayout = true;
  }

  /**
   * Applies a request.
   *
   * @throws KvException if it is not valid
   */
  public TopologyBuilder apply(Request request) {
    switch (request) {
      case Request.Define define -> define(define);
      case Request.Drop drop -> {
        isChanged |= buckets.values().removeIf(bucket -> bucket.id() == drop.bucket());
        tables
            .keySet()
            .retainAll(buckets.values().stream().map(BucketDefinition::replicas).toList());
      }
      case Request.LiftTimeToLive lift ->
          base.buckets().stream()
              .filter(bucket -> bucket.id() == lift.bucket())
              .forEach(bucket -> putBucket(bucket.withoutTimeToLive()));
      default -> change((Request.Change) request);
    }
    if (isChanged && build().encode().length > Message.MAX_CLIENT_BODY) {
      throw new KvException("the cluster's metadata would exceed 1 MB: drop buckets first");
    }
    return this;
  }

  private void define(Request.Define request) {
    BucketDefinition bucket = buckets.get(request.name());
    if (bucket == null) {
      bucket = create(request);
    }
    request.requireCompatible(bucket);
    List<StoredType> types =
        Stream.concat(bucket.values().stream(), Stream.of(request.value())).distinct().toList();
    if (types.size() > MAX_TYPES) {
      throw new KvException(
          "the values of %s have %d versions of their type already: copy them to a new bucket"
              .formatted(bucket.name(), MAX_TYPES));
    }
    // A process that has missed this version must not go on overwriting values without a check.
    hasNewEpoch |= types.size() > bucket.values().size() && !request.value().isMark();
    putBucket(bucket.withValues(types));
  }

  private void putBucket(BucketDefinition bucket) {
    isChanged |= !bucket.equals(buckets.put(bucket.name(), bucket));
  }

  private BucketDefinition create(Request.Define request) {
    BucketStorage defaultStorage =
        base.hasDirectories() ? BucketStorage.SYNC : BucketStorage.MEMORY;
    BucketStorage storage = Objects.requireNonNullElse(request.storage(), defaultStorage);
    if (buckets.size() >= MAX_BUCKETS) {
      throw new KvException(
          "the bucket %s cannot be created, because the cluster has %d buckets already: drop one, or share a bucket by making the tenant part of the key"
              .formatted(request.name(), MAX_BUCKETS));
    } else if (storage != BucketStorage.MEMORY && !base.hasDirectories()) {
      throw new KvException(
          "storage="
              + storage
              + " of the bucket "
              + request.name()
              + " needs nodes with a directory");
    } else if (request.replicas() > Math.min(MAX_REPLICAS, holderCount())) {
      throw new KvException(
          "replicas=%d of the bucket %s, but there are %d nodes"
              .formatted(request.replicas(), request.name(), holderCount()));
    }
    int replicas = request.replicas() == 0 ? DEFAULT_REPLICAS : request.replicas();
    tables.computeIfAbsent(replicas, this::newTable);
    return new BucketDefinition(
        ++lastId,
        request.name(),
        request.model(),
        storage,
        replicas,
        request.key(),
        List.of(request.value()));
  }

  private void change(Request.Change request) {
    Host host = request.joins();
    if (host != null) {
      join(host, request);
    }
    Member leaver = request.leaves() == null ? null : members.get(request.leaves());
    if (leaver != null) {
      put(leaver.with(Member.Role.LEAVING));
    }
    if (isChanged) {
      if (holderCount() == 0) {
        throw new KvException(request.leaves() + " is the last node, and cannot leave");
      }
      // A move in progress is redirected. It has changed no current replica yet.
      tables.replaceAll(this::retarget);
      hasNewLayout = true;
    }
  }

  private void join(Host host, Request.Change request) {
    // A malformed member would fail on every node that tries to connect to it.
    Names.require("name", host.name());
    Addresses.parse(request.address());
    Member known = members.get(host.name());
    if (known != null && !known.address().equals(request.address())) {
      throw new KvException(host.name() + " is a member already, at " + known.address());
    } else if (known != null) {
      put(known.isLeaving() ? known.with(roleBeforeLeaving(known)) : known);
    } else if (members.size() >= MAX_MEMBERS) {
      throw new KvException("the cluster has " + MAX_MEMBERS + " members already");
    } else {
      for (Member other : members.values()) {
        if (other.address().equals(request.address()) && !other.name().equals(request.leaves())) {
          throw new KvException(other.name() + " has the address " + other.address() + " already");
        }
      }
      put(
          new Member(
              ++lastId,
              host,
              request.address(),
              Member.Role.JOINING,
              /* run= */ 0,
              /* incarnation= */ 0,
              /* served= */ 0));
    }
  }

  /**
   * Returns the role that a leaving member gets back when it is joined again. A member that had
   * never finished joining becomes a joiner again. It may never start, so it must not become a
   * current replica of new buckets.
   */
  private Member.Role roleBeforeLeaving(Member member) {
    boolean wasActive =
        tables.isEmpty()
            ? member.served() > 0
            : tables.values().stream()
                .flatMap(List::stream)
                .anyMatch(set -> set.current().contains(member.id()));
    return wasActive ? Member.Role.ACTIVE : Member.Role.JOINING;
  }

  private List<Host> stayingHosts() {
    return members.values().stream()
        .filter(member -> !member.isLeaving())
        .map(Member::host)
        .toList();
  }

  /** Returns how many members can hold replicas after the move. */
  private int holderCount() {
    return (int) stayingHosts().stream().filter(host -> host.weight() > 0).count();
  }

  /**
   * Returns the partition table for a new replication factor. A joining member appears in it only
   * as a target replica, because a current replica that never starts could not be removed.
   */
  private List<ReplicaSet> newTable(int replicas) {
    List<Host> active = holdersWith(role -> role == Member.Role.ACTIVE);
    int wanted = Math.min(replicas, holderCount());
    List<Host> hosts =
        active.size() >= wanted ? active : holdersWith(role -> role != Member.Role.JOINING);
    List<ReplicaSet> table =
        rowsOf(PartitionTable.of(hosts, base.partitions(), Math.min(wanted, hosts.size()))).stream()
            .map(row -> new ReplicaSet(row, row))
            .toList();
    if (active.size() == holderCount()) {
      return table;
    }
    hasNewLayout = true;
    return retarget(replicas, table);
  }

  private List<Host> holdersWith(Predicate<Member.Role> role) {
    return members.values().stream()
        .filter(member -> role.test(member.role()) && member.host().weight() > 0)
        .map(Member::host)
        .toList();
  }

  private List<List<Integer>> newRows(int replicas) {
    return rowsOf(
        PartitionTable.of(stayingHosts(), base.partitions(), Math.min(replicas, holderCount())));
  }

  private List<ReplicaSet> retarget(int replicas, List<ReplicaSet> table) {
    int currentReplicas = table.get(0).current().size();
    if (holderCount() < currentReplicas) {
      throw new KvException(
          "buckets with %d replicas need %d nodes, and %d would remain: add a node first, or replace this one"
              .formatted(currentReplicas, currentReplicas, holderCount()));
    }
    List<List<Integer>> targets =
        currentReplicas < Math.min(replicas, holderCount())
            ? newRows(replicas)
            : adaptedRows(table, currentReplicas);
    return IntStream.range(0, table.size())
        .mapToObj(
            partition -> new ReplicaSet(table.get(partition).current(), targets.get(partition)))
        .toList();
  }

  /** Returns the rows that {@link PartitionTable#with} would compute for the staying members. */
  private List<List<Integer>> adaptedRows(List<ReplicaSet> table, int replicas) {
    List<Host> hosts = stayingHosts().stream().sorted(Comparator.comparing(Host::name)).toList();
    List<Integer> ids = hosts.stream().map(this::idOf).toList();
    int[] earlier =
        table.stream()
            .flatMap(set -> set.current().stream())
            .mapToInt(id -> ids.contains(id) ? ids.indexOf(id) : Allocation.NO_HOST)
            .toArray();
    Quotas quotas = new Quotas(hosts, Host::zone, Host::weight, table.size(), replicas);
    List<Integer> slots =
        IntStream.of(Allocation.adapt(quotas, earlier)).mapToObj(ids::get).toList();
    return IntStream.range(0, table.size())
        .mapToObj(row -> List.copyOf(slots.subList(row * replicas, (row + 1) * replicas)))
        .toList();
  }

  private List<List<Integer>> rowsOf(PartitionTable table) {
    return IntStream.range(0, table.partitions())
        .mapToObj(partition -> table.hosts(partition).stream().map(this::idOf).toList())
        .toList();
  }

  private int idOf(Host host) {
    return Objects.requireNonNull(members.get(host.name())).id();
  }
}

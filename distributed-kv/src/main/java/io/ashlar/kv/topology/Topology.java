package io.ashlar.kv.topology;

import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members, buckets and partition tables of a cluster. Immutable.
 *
 * <p>The metadata group commits each topology, and nodes pass it on to each other and to clients.
 * Calls use only this local copy, so they continue while the group has no majority.
 *
 * @param clusterId random, chosen when the cluster is bootstrapped
 * @param generation counts how often the metadata group was bootstrapped again
 * @param founders the initial members of a new generation of the group, until it has committed its
 *     first topology
 * @param version rises with each change
 * @param epoch rises when partitions move, when a node starts, and when a bucket gets another
 *     version of its type. A replica rejects calls of another epoch, so a quorum never mixes
 *     acknowledgements from before and after such an event
 * @param layout the epoch in which partitions last began or ceased to move
 * @param lastId the last id of a member or a bucket
 * @param tables the replicas of each partition, by the replication factor of the buckets
 * @param lineage the proposers of this version and of the earlier ones
 */
public record Topology(
    long clusterId,
    int generation,
    List<String> founders,
    long version,
    long epoch,
    long layout,
    int partitions,
    boolean hasDirectories,
    int lastId,
    List<Member> members,
    List<BucketDefinition> buckets,
    SortedMap<Integer, List<ReplicaSet>> tables,
    Lineage lineage) {
  /** The topology of a node or a client that has not heard of its cluster yet. */
  public static final Topology NONE =
      new Topology(
          /* clusterId= */ 0,
          /* generation= */ 0,
          /* founders= */ List.of(),
          /* version= */ 0,
          /* epoch= */ 0,
          /* layout= */ 0,
          /* partitions= */ 1,
          /* hasDirectories= */ false,
          /* lastId= */ 0,
          List.of(),
          List.of(),
          new TreeMap<>(),
          Lineage.EMPTY);

  /** The greatest number of voters in the metadata group. */
  public static final int MAX_VOTERS = 5;

  /**
   * The low bits of a linearizable write's counter number the writes within one epoch. The bits
   * above them count the epochs.
   */
  private static final int SEQUENCE_BITS = 36;

  private static final int FIRST_EPOCH_BITS = 24;

  private static final int FORMAT = 2;

  public boolean exists() {
    return version != 0;
  }

  public boolean isNewerThan(Topology other) {
    return version != other.version ? version > other.version : generation > other.generation;
  }

  /** Returns whether both belong to one cluster, and yet neither descends from the other. */
  public boolean isForkOf(Topology other) {
    return clusterId == other.clusterId
        && lineage.contradicts(other.lineage, Math.min(version, other.version));
  }

  public @Nullable Member member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findAny().orElse(null);
  }

  /** Returns the name of a member, which may have left. */
  public String nameOf(int id) {
    for (Member member : members) {
      if (member.id() == id) {
        return member.name();
      }
    }
    return id == 0 ? "a client" : "the former member " + id;
  }

  public @Nullable BucketDefinition bucket(String name) {
    return buckets.stream().filter(bucket -> bucket.name().equals(name)).findAny().orElse(null);
  }

  /** Returns the replicas of each partition of a bucket. */
  public List<ReplicaSet> tableOf(BucketDefinition bucket) {
    return Objects.requireNonNull(tables.get(bucket.replicas()));
  }

  /** Returns the replica sets of all tables. */
  public Stream<ReplicaSet> replicaSets() {
    return tables.values().stream().flatMap(List::stream);
  }

  /** Returns whether a change of the members is in progress. */
  public boolean isMoving() {
    return members.stream().anyMatch(member -> member.role() != Member.Role.ACTIVE)
        || replicaSets().anyMatch(ReplicaSet::isMoving);
  }

  /** Returns whether the current move depends on a member, because it joins or gains partitions. */
  public boolean receives(Member member) {
    return member.role() == Member.Role.JOINING
        || replicaSets().anyMatch(set -> set.isAdded(member.id()));
  }

  public byte[] encode() {
    ByteOutput out = new ByteOutput(1 << 10);
    out.writeByte(FORMAT);
    out.writeLong(clusterId);
    out.writeVarint(generation);
    Fields.writeList(out, founders, out::writeText);
    out.writeVarint(version);
    out.writeVarint(epoch);
    out.writeVarint(layout);
    out.writeVarint(partitions);
    Fields.writeBoolean(out, hasDirectories);
    out.writeVarint(lastId);
    Fields.writeList(out, members, member -> writeMember(out, member));
    Fields.writeList(out, buckets, bucket -> bucket.write(out));
    out.writeVarint(tables.size());
    tables.forEach((replicas, table) -> {
      out.writeVarint(replicas);
      Fields.writeList(out, table, set -> writeSet(out, set));
    });
    lineage.write(out);
    return out.toByteArray();
  }

  private static void writeMember(ByteOutput out, Member member) {
    out.writeVarint(member.id());
    writeHost(out, member.host());
    out.writeText(member.address());
    Fields.writeEnum(out, member.role());
    out.writeLong(member.run());
    out.writeVarint(member.incarnation());
    out.writeVarint(member.served());
  }

  static void writeHost(ByteOutput out, Host host) {
    out.writeText(host.name());
    out.writeText(host.zone());
    out.writeLong(Double.doubleToLongBits(host.weight()));
  }

  private static void writeSet(ByteOutput out, ReplicaSet set) {
    Fields.writeList(out, set.current(), id -> out.writeVarint(id));
    List<Integer> target = set.target().equals(set.current()) ? List.of() : set.target();
    Fields.writeList(out, target, id -> out.writeVarint(id));
  }

  public static Topology read(ByteInput in) {
    Fields.requireVersion(in, FORMAT, "the topology");
    return new Topology(
        in.readLong(),
        Fields.readInt(in),
        Fields.readList(in, () -> Fields.readText(in)),
        in.readVarint(),
        in.readVarint(),
        in.readVarint(),
        Fields.readInt(in),
        Fields.readBoolean(in),
        Fields.readInt(in),
        Fields.readList(in, () -> readMember(in)),
        Fields.readList(in, () -> BucketDefinition.read(in)),
        readTables(in),
        Lineage.read(in));
  }

  private static Member readMember(ByteInput in) {
    return new Member(
        Fields.readInt(in),
        readHost(in),
        Fields.readText(in),
        Fields.readEnum(in, Member.Role.values()),
        in.readLong(),
        in.readVarint(),
        in.readVarint());
  }

  static Host readHost(ByteInput in) {
    try {
      return new Host(
          Fields.readText(in), Fields.readText(in), Double.longBitsToDouble(in.readLong()));
    } catch (IllegalArgumentException e) {
      throw new CodecException("invalid host: " + e.getMessage(), e);
    }
  }

  private static SortedMap<Integer, List<ReplicaSet>> readTables(ByteInput in) {
    SortedMap<Integer, List<ReplicaSet>> tables = new TreeMap<>();
    for (int left = Fields.readInt(in); left > 0; left--) {
      tables.put(Fields.readInt(in), Fields.readList(in, () -> readSet(in)));
    }
    return tables;
  }

  private static ReplicaSet readSet(ByteInput in) {
    List<Integer> current = Fields.readList(in, () -> Fields.readInt(in));
    List<Integer> target = Fields.readList(in, () -> Fields.readInt(in));
    return new ReplicaSet(current, target.isEmpty() ? current : target);
  }

  /**
   * Derives the first epoch from the random cluster id, so that two clusters are unlikely to share
   * an epoch.
   */
  static long firstEpoch(long clusterId) {
    return clusterId >>> (Long.SIZE - FIRST_EPOCH_BITS);
  }

  /**
   * Returns the lower bound of the counters of linearizable writes in this epoch. Each start of a
   * node begins an epoch, so new writes also beat those that a restored directory has forgotten.
   */
  public long counterBase() {
    return (epoch - firstEpoch(clusterId)) << SEQUENCE_BITS;
  }

  /** Shows the counter of a linearizable write as its epoch and its number within that epoch. */
  public static String formatCounter(long counter) {
    return (counter >>> SEQUENCE_BITS) + "." + counter % (1L << SEQUENCE_BITS);
  }
}

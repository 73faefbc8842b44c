package io.ashlar.kv.placement;

import io.ashlar.kv.allocation.Allocation;
import io.ashlar.kv.allocation.Quotas;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Maps each key to the hosts that hold its replicas. Immutable.
 *
 * <h2>Partitions instead of points</h2>
 *
 * The hashes are divided into partitions of equal size, whose number never changes, and a table
 * names the hosts of each partition. A ring with random points needs many points for an even load,
 * changes the range boundaries whenever a host joins, and cannot respect zones and weights at the
 * same time. With fixed partitions, a partition is the unit that is compared and copied. (G.
 * DeCandia and others, <i>Dynamo: Amazon's Highly Available Key-value Store</i>, SOSP 2007, section
 * 6.2: strategy 3 has the best balance and needs the least membership data.)
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li>The replicas of a partition are on different hosts, and the largest number of them in one
 *       zone is as small as possible. If there are enough zones, each replica is in a different
 *       one.
 *   <li>Each host has its share of the replicas by weight, rounded to whole partitions. Zones limit
 *       that: with three replicas and three zones, each zone has a third of the replicas, whatever
 *       the weight of its hosts.
 *   <li>{@link #with} moves only the replicas that must move to keep these two guarantees, or
 *       slightly more.
 *   <li>The table depends on the names, zones and weights of the hosts, not on their order.
 * </ul>
 *
 * <p>As a {@link Placement}, the table returns the first host of a key, and the next ones if it is
 * not available.
 */
public final class PartitionTable implements Placement<Host> {
  private static final int MAX_PARTITIONS = 65_536;

  private final List<Host> hosts;
  private final List<KeyOwner<Host>> members;
  private final int replicas;

  /** The host indices, with one row per partition. Each row is in preference order. */
  private final int[] slots;

  private PartitionTable(List<Host> hosts, int replicas, int[] slots) {
    this.hosts = hosts;
    this.members =
        hosts.stream().map(host -> new KeyOwner<>(host.name(), host.weight(), host)).toList();
    this.replicas = replicas;
    this.slots = slots;
  }

  /**
   * Returns a new table.
   *
   * @param hosts the hosts, whose names must be distinct
   * @param partitions from 1 to 65,536; 50 per host balance the load to within a few percent
   * @param replicas how many hosts hold each key; at least 1, at most the number of hosts with a
   *     positive weight
   * @return the table
   * @throws IllegalArgumentException if two hosts have the same name, the number of partitions is
   *     out of range, or the number of replicas is not from 1 to the number of hosts with a weight
   */
  public static PartitionTable of(Collection<Host> hosts, int partitions, int replicas) {
    List<Host> sorted = checked(hosts, replicas);
    if (partitions < 1 || partitions > MAX_PARTITIONS) {
      throw new IllegalArgumentException(
          "partitions=" + partitions + ", must be from 1 to " + MAX_PARTITIONS);
    }
    Quotas quotas = new Quotas(sorted, Host::zone, Host::weight, partitions, replicas);
    return new PartitionTable(sorted, replicas, Allocation.create(quotas));
  }

  private static List<Host> checked(Collection<Host> hosts, int replicas) {
    List<Host> sorted = hosts.stream().sorted(Comparator.comparing(Host::name)).toList();
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).name().equals(sorted.get(i - 1).name())) {
        throw new IllegalArgumentException("two hosts have the name " + sorted.get(i).name());
      }
    }
    long usable = hosts.stream().filter(host -> host.weight() > 0).count();
    if (replicas < 1 || replicas > usable) {
      throw new IllegalArgumentException(
          "replicas="
              + replicas
              + ", must be from 1 to the number of hosts with a weight, "
              + usable);
    }
    return sorted;
  }

  /**
   * Returns a table for a new set of hosts, moving as few replicas as possible.
   *
   * @param hosts all hosts of the new table; those with the name of an old one keep its replicas
   * @return the table, with the same number of partitions and replicas
   * @throws IllegalArgumentException if two hosts have the same name, or there are fewer hosts with
   *     a weight than replicas
   */
  public PartitionTable with(Collection<Host> hosts) {
    List<Host> sorted = checked(hosts, replicas);
    Map<String, Integer> indices = new HashMap<>();
    sorted.forEach(host -> indices.put(host.name(), indices.size()));
    int[] newIndices =
        this.hosts.stream()
            .mapToInt(host -> indices.getOrDefault(host.name(), Allocation.NO_HOST))
            .toArray();
    int[] earlier = IntStream.of(slots).map(host -> newIndices[host]).toArray();
    Quotas quotas = new Quotas(sorted, Host::zone, Host::weight, partitions(), replicas);
    return new PartitionTable(sorted, replicas, Allocation.adapt(quotas, earlier));
  }

  /**
   * Returns the number of partitions.
   *
   * @return at least 1
   */
  public int partitions() {
    return slots.length / replicas;
  }

  /**
   * Returns how many hosts hold each key.
   *
   * @return at least 1
   */
  public int replicas() {
    return replicas;
  }

  /**
   * Returns the partition of a key.
   *
   * @param keyHash the {@link Murmur3#hash64(byte[])} of the key
   * @return from 0 to the number of partitions minus one
   */
  public int partition(long keyHash) {
    return (int) (((keyHash >>> 32) * partitions()) >>> 32);
  }

  /**
   * Returns a host of a partition.
   *
   * @param partition from 0 to the number of partitions minus one
   * @param replica from 0 to the number of replicas minus one, in the order in which they are asked
   * @return the index of the host in {@link #members}, which are sorted by name
   */
  public int hostIndex(int partition, int replica) {
    return slots[partition * replicas + replica];
  }

  /**
   * Returns the hosts of a partition.
   *
   * @param partition from 0 to the number of partitions minus one
   * @return different hosts, in the order in which they are asked
   */
  public List<Host> hosts(int partition) {
    List<Host> row = new ArrayList<>(replicas);
    for (int replica = 0; replica < replicas; replica++) {
      row.add(hosts.get(hostIndex(partition, replica)));
    }
    return row;
  }

  /** Returns all hosts, sorted by name. */
  @Override
  public List<KeyOwner<Host>> members() {
    return members;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return slots[partition(keyHash) * replicas];
  }

  /**
   * {@inheritDoc}
   *
   * <p>The fallbacks are the other hosts of the key. If none of these is available, the hosts of
   * the next partitions follow.
   */
  @Override
  public int ownerIndex(long keyHash, IntPredicate available) {
    int start = partition(keyHash) * replicas;
    for (int i = 0; i < slots.length; i++) {
      int host = slots[(start + i) % slots.length];
      if (available.test(host)) {
        return host;
      }
    }
    return -1;
  }

  /**
   * Returns a hash of this table. Different tables almost certainly have different fingerprints.
   *
   * @return the same number in all processes
   */
  public long fingerprint() {
    long hash = replicas;
    for (int host : slots) {
      hash = Murmur3.hash64(hash * 31 + host);
    }
    for (Host host : hosts) {
      hash = Murmur3.hash64(hash ^ Murmur3.hash64(host.name()));
    }
    return hash;
  }

  @Override
  public String toString() {
    return "PartitionTable["
        + partitions()
        + " partitions, "
        + replicas
        + " replicas, "
        + hosts.size()
        + " hosts]";
  }
}

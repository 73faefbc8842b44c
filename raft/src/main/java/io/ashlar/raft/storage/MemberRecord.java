package io.ashlar.raft.storage;

import io.ashlar.raft.wire.ObservedProgress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The facts that a member stores about itself and the others, apart from the replicated log.
 *
 * @param cluster the name of the cluster
 * @param name the name of the member
 * @param id the incarnation: a random number, chosen when the directory is created
 * @param run counts the starts with this directory
 * @param nonces a random number for each of the last starts, newest first. A copy of the directory
 *     lacks those of later starts
 * @param observations the progress seen of other members, by their names
 */
public record MemberRecord(
    String cluster,
    String name,
    int id,
    long run,
    List<Long> nonces,
    SortedMap<String, ObservedProgress> observations) {
  private static final int MAX_NONCES = 16;

  /** Copies the collections. */
  public MemberRecord {
    nonces = List.copyOf(nonces);
    observations = Collections.unmodifiableSortedMap(new TreeMap<>(observations));
  }

  /** Returns the record of a new directory, before its first start. */
  public static MemberRecord create(String cluster, String name, int id) {
    return new MemberRecord(cluster, name, id, /* run= */ 0, List.of(), new TreeMap<>());
  }

  /** Returns a random positive member id. */
  public static int newId(RandomGenerator random) {
    return 1 + (int) ((random.nextLong() >>> 1) % Integer.MAX_VALUE);
  }

  /** Returns this record after a further start. */
  public MemberRecord withStart(long nonce) {
    List<Long> next = Stream.concat(Stream.of(nonce), nonces.stream()).limit(MAX_NONCES).toList();
    return new MemberRecord(cluster, name, id, run + 1, next, observations);
  }

  /** Returns this record for another incarnation. */
  public MemberRecord withId(int next) {
    return new MemberRecord(cluster, name, next, run, nonces, observations);
  }

  /** Returns this record with other observations of its peers. */
  public MemberRecord withObservations(SortedMap<String, ObservedProgress> next) {
    return new MemberRecord(cluster, name, id, run, nonces, next);
  }
}

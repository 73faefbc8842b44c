package io.ashlar.kv.replica;

import io.ashlar.kv.KvException;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.MessageFormat;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record that a node with a directory stores about itself, from which its next incarnation
 * learns which data may be lost.
 *
 * <p>A node that has lost writes which it had acknowledged must not answer reads before it has
 * copied them from others. Whether that happened depends on how the last incarnation ended:
 *
 * <table>
 *   <caption>What is complete after a start</caption>
 *   <tr><th>the last incarnation ended by</th><th>SYNC</th><th>OS_BUFFERED</th></tr>
 *   <tr><td>{@code close()}</td><td>yes</td><td>yes</td></tr>
 *   <tr><td>a crash of the process</td><td>yes</td><td>yes</td></tr>
 *   <tr><td>a crash of the machine</td><td>yes</td><td>no</td></tr>
 *   <tr><td>the loss of the disk</td><td>no</td><td>no</td></tr>
 * </table>
 *
 * @param name the name of the node
 * @param cluster identifies the cluster and its members
 * @param directory identifies the directory: the author of its first incarnation
 * @param actor the author of this incarnation's versions
 * @param boot identifies the time since the machine was started; empty if unknown
 * @param closed whether the incarnation has ended by {@code close()}
 * @param syncedComplete whether all acknowledged writes of SYNC buckets are there
 * @param bufferedComplete whether all acknowledged writes of OS_BUFFERED buckets are there
 */
public record NodeRecord(
    String name,
    long cluster,
    long directory,
    long actor,
    String boot,
    boolean closed,
    boolean syncedComplete,
    boolean bufferedComplete) {
  static final byte[] CLOCK = key("clock");
  static final byte[] SYNCED_CLOCK = key("clock, synced");
  public static final byte[] NODE = key("node");

  private static final byte[] BUCKETS = key("bucket ");
  private static final int BUCKET_VERSION = 1;

  /** Version 1 lacks the identity of the directory. */
  private static final int NODE_VERSION = 2;

  private static byte[] key(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    byte[] key = new byte[2 + encoded.length];
    KeyLayout.setPartition(key, KeyLayout.MAX_PARTITIONS);
    System.arraycopy(encoded, 0, key, 2, encoded.length);
    return key;
  }

  /**
   * Returns the record of a new incarnation.
   *
   * @param last the record of the last incarnation, or null for an empty directory
   * @param name the name of this node
   * @param cluster its cluster
   * @param boot identifies the time since the machine was started; empty if unknown
   * @param newActor a number that no incarnation of this node has used
   */
  public static NodeRecord begin(
      @Nullable NodeRecord last, String name, long cluster, String boot, long newActor) {
    if (last == null) {
      return new NodeRecord(name, cluster, newActor, newActor, boot, false, false, false);
    }
    if (!last.name.equals(name)) {
      throw new KvException(
          "the directory belongs to node " + last.name + ", not to " + name + ": use another one");
    }
    if (last.cluster != cluster) {
      throw new KvException(
          "the directory of node "
              + name
              + " belongs to a cluster with another name or other members, which cannot be"
              + " changed yet: start with the old members, or with an empty directory");
    }
    boolean survived = last.closed || (!boot.isEmpty() && boot.equals(last.boot));
    return new NodeRecord(
        name,
        cluster,
        last.directory,
        last.closed ? last.actor : newActor,
        boot,
        false,
        last.syncedComplete,
        last.bufferedComplete && survived);
  }

  /** Returns this record with another author of versions. */
  public NodeRecord by(long newActor) {
    return new NodeRecord(
        name, cluster, directory, newActor, boot, closed, syncedComplete, bufferedComplete);
  }

  /** Returns this record for a node that has copied what it had lost. */
  public NodeRecord complete() {
    return new NodeRecord(name, cluster, directory, actor, boot, closed, true, true);
  }

  /** Returns this record for a node that is closing. */
  public NodeRecord closing() {
    return new NodeRecord(
        name, cluster, directory, actor, boot, true, syncedComplete, bufferedComplete);
  }

  /** Stores the record on the disk, and with it everything that was written before. */
  public void write(LsmStore store) {
    store.write(new WriteBatch().put(NODE, encode()), WriteOptions.sync());
  }

  /** Returns the value of {@link #NODE}. */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(NODE_VERSION);
    out.writeText(name);
    out.writeLong(cluster);
    out.writeLong(actor);
    out.writeText(boot);
    out.writeByte((closed ? 1 : 0) | (syncedComplete ? 2 : 0) | (bufferedComplete ? 4 : 0));
    out.writeLong(directory);
    return out.toByteArray();
  }

  /** Returns the record in a store, or null if the store is new. */
  public static @Nullable NodeRecord read(LsmStore store) {
    byte[] stored = store.get(NODE);
    if (stored == null) {
      return null;
    }
    ByteInput in = new ByteInput(stored, 0, stored.length);
    int version = in.readByte();
    requireVersion(store, version, NODE_VERSION);
    String name = text(in);
    long cluster = in.readLong();
    long actor = in.readLong();
    String boot = text(in);
    int flags = in.readByte();
    long directory = version == 1 ? actor : in.readLong();
    return new NodeRecord(
        name,
        cluster,
        directory,
        actor,
        boot,
        (flags & 1) != 0,
        (flags & 2) != 0,
        (flags & 4) != 0);
  }

  private static void requireVersion(LsmStore store, int version, int newest) {
    if (version < 1 || version > newest) {
      throw new KvException(
          store + " has the format " + version + " of kv nodes, this code reads up to " + newest);
    }
  }

  private static String text(ByteInput in) {
    String text = in.readText();
    return text == null ? "" : text;
  }

  /** Returns the greatest timestamp that is known to be in a store. */
  public static long clock(LsmStore store) {
    long latest = 0;
    for (byte[] key : List.of(CLOCK, SYNCED_CLOCK)) {
      byte[] stored = store.get(key);
      long timestamp = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
      latest = Long.compareUnsigned(timestamp, latest) > 0 ? timestamp : latest;
    }
    return latest;
  }

  /** Stores the definition of a bucket. */
  public static void writeBucket(LsmStore store, BucketSpec spec) {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(BUCKET_VERSION);
    MessageFormat.writeSpec(out, spec);
    byte[] name = spec.name().getBytes(StandardCharsets.UTF_8);
    byte[] key = ByteBuffer.allocate(BUCKETS.length + name.length).put(BUCKETS).put(name).array();
    store.write(new WriteBatch().put(key, out.toByteArray()), WriteOptions.sync());
  }

  /** Returns the buckets in a store. */
  public static List<BucketSpec> readBuckets(LsmStore store) {
    List<BucketSpec> specs = new ArrayList<>();
    try (LsmIterator stored = store.iterator(ReadOptions.ofDefaults().prefix(BUCKETS))) {
      for (stored.seekToFirst(); stored.isValid(); stored.next()) {
        byte[] value = stored.value();
        ByteInput in = new ByteInput(value, 0, value.length);
        requireVersion(store, in.readByte(), BUCKET_VERSION);
        specs.add(MessageFormat.readSpec(in));
      }
    }
    return specs;
  }
}

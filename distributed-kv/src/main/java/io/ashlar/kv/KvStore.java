package io.ashlar.kv;

import io.ashlar.kv.bucket.Backup;
import io.ashlar.kv.bucket.BucketAccess;
import io.ashlar.kv.bucket.Eraser;
import io.ashlar.kv.bucket.PaxosBucket;
import io.ashlar.kv.bucket.QuorumBucket;
import io.ashlar.kv.bucket.QuorumSiblingBucket;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.node.KvSettings;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Opens buckets and administers a cluster, through either a {@link KvNode}, which stores data, or a
 * {@link KvClient}, which does not. Both send each call directly to the replicas of its key.
 *
 * <p><b>Threads.</b> All methods are thread-safe. Futures complete on a callback thread, where
 * dependent stages may block, also in a blocking method of this store. They must not wait for one
 * of its futures, because at most 512 stages run at a time and the others wait for them: use {@code
 * thenCompose} instead. A blocking method throws a {@link CallAbandonedException} if its thread is
 * interrupted. All threads are daemons.
 */
public abstract sealed class KvStore implements AutoCloseable permits KvNode, KvClient {
  /** {@link #change} stops waiting for a move that has made no progress for this long. */
  private static final Duration MOVE_STALL_TIMEOUT = Duration.ofSeconds(60);

  private static final int MAX_BUCKET_NAME_LENGTH = 200;

  final KvRuntime runtime;

  KvStore(KvSettings settings) {
    this.runtime = new KvRuntime(settings);
  }

  /**
   * {@return a linearizable bucket with the default options}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys: a string, a number, a record, {@code byte[]} and so on
   * @param values the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException as {@link #bucket(String, DataType, DataType, BucketOptions)}
   *     does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> Bucket<K, V> bucket(String name, Class<K> keys, Class<V> values) {
    return bucket(name, keys, values, BucketOptions.ofDefaults());
  }

  /**
   * {@return a bucket}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys
   * @param values the class of the values
   * @param options its consistency, replicas and storage, and the defaults of its calls
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException as {@link #bucket(String, DataType, DataType, BucketOptions)}
   *     does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> Bucket<K, V> bucket(
      String name, Class<K> keys, Class<V> values, BucketOptions options) {
    return bucket(name, DataType.of(keys), DataType.of(values), options);
  }

  /**
   * {@return a bucket with generic types or other codecs} Keep the result: opening a bucket
   * inspects its types.
   *
   * <p>The cluster stores a description of both types. The key type can never change. Components of
   * the value type are matched by name, so you can reorder them, and add components with a {@link
   * io.ashlar.network.codec.Default}. A write fails if it would erase data that only another
   * release's type has, so list a removed component in {@link io.ashlar.network.codec.Removed}.
   *
   * <p>A bucket can be opened before this process has reached the cluster. Its calls then wait for
   * the cluster, and throw what this method would have thrown. Such an object is opened only by its
   * first call, which creates the bucket even if that name was dropped meanwhile.
   *
   * @param name from 1 to 200 characters; the bucket is created if it is new
   * @param keys the type of the keys
   * @param values the type of the values
   * @param options its consistency, replicas and storage, and the defaults of its calls
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws KvException if the bucket exists with another consistency, storage, number of replicas
   *     or type, or if it is new and the cluster has 500 buckets already
   * @throws IllegalArgumentException if the name does not have 1 to 200 characters, a type cannot
   *     be encoded, a key contains a set or a map, or an option is invalid
   */
  public final <K, V> Bucket<K, V> bucket(
      String name, DataType<K> keys, DataType<V> values, BucketOptions options) {
    return new QuorumBucket<>(
        open(name, options.model(), keys, values, options),
        options.readQuorum,
        options.writeQuorum,
        options.timeToLive);
  }

  /**
   * {@return a bucket with the default options that keeps concurrent values until a reader merges
   * them}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys
   * @param values the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException as {@link #bucket(String, DataType, DataType, BucketOptions)}
   *     does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> SiblingBucket<K, V> siblingBucket(
      String name, Class<K> keys, Class<V> values) {
    return siblingBucket(name, keys, values, BucketOptions.ofDefaults());
  }

  /**
   * {@return a bucket that keeps concurrent values until a reader merges them}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys
   * @param values the class of the values
   * @param options the options, which must not set a consistency model or a time to live
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException if the options set a consistency model or a time to live, or
   *     as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> SiblingBucket<K, V> siblingBucket(
      String name, Class<K> keys, Class<V> values, BucketOptions options) {
    return siblingBucket(name, DataType.of(keys), DataType.of(values), options);
  }

  /**
   * {@return a bucket with generic types or other codecs that keeps concurrent values}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the type of the keys
   * @param values the type of the values
   * @param options the options, which must not set a consistency model or a time to live
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException if the options set a consistency model or a time to live, or
   *     as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> SiblingBucket<K, V> siblingBucket(
      String name, DataType<K> keys, DataType<V> values, BucketOptions options) {
    if (options.timeToLive != null || options.consistency != null) {
      throw new IllegalArgumentException(
          "the bucket "
              + name
              + " keeps siblings, so it has no time to live and no Consistency: "
              + options);
    }
    return new QuorumSiblingBucket<>(
        open(name, Model.SIBLINGS, keys, values, options), options.readQuorum, options.writeQuorum);
  }

  /**
   * {@return a bucket with the default options that supports conditional writes}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys
   * @param values the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException as {@link #bucket(String, DataType, DataType, BucketOptions)}
   *     does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> ConditionalBucket<K, V> conditionalBucket(
      String name, Class<K> keys, Class<V> values) {
    return conditionalBucket(name, keys, values, BucketOptions.ofDefaults());
  }

  /**
   * {@return a bucket that supports conditional writes}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the class of the keys
   * @param values the class of the values
   * @param options the options, which must not set a consistency model or a quorum
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException if the options set a consistency model or a quorum, or as
   *     {@link #bucket(String, DataType, DataType, BucketOptions)} does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> ConditionalBucket<K, V> conditionalBucket(
      String name, Class<K> keys, Class<V> values, BucketOptions options) {
    return conditionalBucket(name, DataType.of(keys), DataType.of(values), options);
  }

  /**
   * {@return a bucket with generic types or other codecs that supports conditional writes}
   *
   * @param name the name of the bucket, which is created if it is new
   * @param keys the type of the keys
   * @param values the type of the values
   * @param options the options, which must not set a consistency model or a quorum
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException if the options set a consistency model or a quorum, or as
   *     {@link #bucket(String, DataType, DataType, BucketOptions)} does
   * @throws KvException as {@link #bucket(String, DataType, DataType, BucketOptions)} does
   */
  public final <K, V> ConditionalBucket<K, V> conditionalBucket(
      String name, DataType<K> keys, DataType<V> values, BucketOptions options) {
    if (options.consistency != null) {
      throw new IllegalArgumentException(
          "the conditional bucket " + name + " is always linearizable: set no Consistency");
    }
    return new PaxosBucket<>(
        open(name, Model.CONDITIONAL, keys, values, options), options.timeToLive);
  }

  private <K, V> BucketAccess<K, V> open(
      String name, Model model, DataType<K> keys, DataType<V> values, BucketOptions options) {
    Cluster cluster = runtime.settings.cluster();
    if (name.isEmpty() || name.length() > MAX_BUCKET_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "name=" + name + ", must have from 1 to " + MAX_BUCKET_NAME_LENGTH + " characters");
    } else if (options.storage != null
        && options.storage != BucketStorage.MEMORY
        && !cluster.isClient()
        && cluster.directory().isEmpty()) {
      throw new IllegalArgumentException(
          "storage="
              + options.storage
              + " of the bucket "
              + name
              + " needs a node with a directory");
    }
    BucketDefinition existing = runtime.topology().bucket(name);
    options.requireQuorums(
        options.replicas == 0 && existing != null ? existing.replicas() : options.replicas, model);
    return new BucketAccess<>(
        runtime,
        name,
        model,
        options.storage,
        options.replicas,
        options.timeToLive,
        keys.encoding(),
        values.encoding());
  }

  /**
   * {@return the members and buckets of the cluster}
   *
   * @throws NotEnoughReplicasException if this process does not discover the cluster within its
   *     timeout
   */
  public final ClusterStatus status() {
    runtime.awaitTopology();
    return runtime.status();
  }

  /**
   * {@return what a change would move} Changes nothing.
   *
   * @param change the change
   * @throws KvException if the change is not possible
   */
  public final MovePlan plan(ClusterChange change) {
    Topology topology = runtime.awaitTopology();
    String leaves = change.request.leaves();
    if (leaves != null && topology.member(leaves) == null) {
      throw new KvException(
          leaves
              + " is not among the members "
              + topology.members().stream().map(Member::name).toList());
    }
    return runtime.plan(change.request);
  }

  /**
   * Changes the members, and waits until all partitions have moved. Calls continue meanwhile.
   *
   * <p>The move does not depend on the caller: it continues after an exception, an interrupt or the
   * caller's {@link Deadline}, and resumes after crashes. Another change redirects it. A {@link
   * KvClient} must be an {@linkplain KvNodeBuilder#administrators administrator}.
   *
   * @param change the change
   * @throws KvException if the change is not possible, if a later one cancels it, or if the move
   *     makes no progress for a minute
   */
  public final void change(ClusterChange change) {
    plan(change);
    runtime.request(change.request);
    LongSupplier ticker = runtime.settings.ticker();
    List<ClusterStatus.Node> last = List.of();
    long progressNanos = 0;
    for (ClusterStatus status = runtime.status(); status.isMoving(); status = runtime.status()) {
      List<ClusterStatus.Node> copying =
          status.nodes().stream().filter(node -> node.shardsToCopy() > 0).toList();
      if (progressNanos == 0 || !copying.equals(last)) {
        last = copying;
        progressNanos = ticker.getAsLong();
      } else if (ticker.getAsLong() - progressNanos > MOVE_STALL_TIMEOUT.toNanos()) {
        throw new KvException(
            change
                + " has made no progress for a minute. It continues when all nodes run, have enough memory and have no diverged shards; to cancel it, request the opposite change. "
                + status);
      }
      runtime.pause();
    }
    Topology result = runtime.topology();
    Host joins = change.request.joins();
    String leaves = change.request.leaves();
    if ((joins != null && result.member(joins.name()) == null)
        || (leaves != null && result.member(leaves) != null)) {
      throw new KvException(change + " was cancelled by a later change");
    }
  }

  /**
   * Adds a node, as {@link #change} does. Start it before or after this call, with an empty
   * directory, and with itself and the current members in its configuration.
   *
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the member is not in the form {@code name=host:port}
   */
  public final void join(String member) {
    change(ClusterChange.join(member));
  }

  /**
   * Removes a node, as {@link #change} does. It can be stopped afterwards.
   *
   * @param name the node, which may be down
   * @throws IllegalArgumentException if the name is not a valid name of a member
   */
  public final void leave(String name) {
    change(ClusterChange.leave(name));
  }

  /**
   * Replaces a node with a new one, as {@link #change} does.
   *
   * @param name the node that leaves, which may be down
   * @param member as for {@link #join}
   * @throws IllegalArgumentException if the name or the member is malformed, or both have the same
   *     name
   */
  public final void replace(String name, String member) {
    change(ClusterChange.replace(name, member));
  }

  /**
   * Replaces the metadata group after most of its voters have lost their directories. This is
   * disaster recovery: the cluster continues with the data that is left, and writes that only the
   * lost directories held are gone. A cluster without directories does this by itself.
   *
   * <p>Start all members first, with empty directories where necessary. They begin to catch up
   * after this method has returned. A client needs the same permission as for {@link #change}.
   *
   * @param incompleteBuckets the buckets in which you accept the loss of whole partitions; usually
   *     none
   * @throws KvException if the group has a leader, if a member is not connected, or if any other
   *     bucket on disk has lost all replicas of a partition
   */
  public final void recoverMetadata(String... incompleteBuckets) {
    runtime.request(
        new Request.Recover(runtime.awaitTopology().generation(), List.of(incompleteBuckets)));
  }

  /**
   * Deletes a bucket with all its data, whatever its types are.
   *
   * @param name the name of the bucket
   * @return false if there is no such bucket
   * @throws KvException as {@link Bucket#drop} does
   */
  public final boolean dropBucket(String name) {
    Topology topology = runtime.latestTopology();
    BucketDefinition bucket = topology.bucket(name);
    if (bucket != null) {
      runtime.drop(topology, bucket);
    }
    return bucket != null;
  }

  /**
   * Deletes all entries of a bucket as {@link Bucket#clear} does, without the need to know its kind
   * or its types. Unlike {@link #dropBucket}, it leaves the bucket usable in all processes.
   *
   * @param name the name of the bucket
   * @return false if there is no such bucket
   * @throws KvException if the metadata group is unavailable, or as {@link Bucket#clear} does
   */
  public final boolean clearBucket(String name) {
    return Eraser.clear(runtime, name);
  }

  /**
   * Lets a bucket accept values that state no expiry again, for example after a rollback to a
   * release that opens it without a time to live. Stored values keep their expiry, and so do the
   * writes of buckets that are open. The rule returns when a process opens the bucket with a time
   * to live. Idempotent.
   *
   * @param name the name of the bucket
   * @return false if there is no such bucket
   * @throws KvException if the metadata group is unavailable, or the rule is still in force
   *     afterwards
   */
  public final boolean liftTimeToLive(String name) {
    BucketDefinition bucket = runtime.latestTopology().bucket(name);
    if (bucket == null) {
      return false;
    }
    runtime.request(new Request.LiftTimeToLive(bucket.id()));
    BucketDefinition changed = runtime.topology().bucket(name);
    if (changed != null && changed.hasTimeToLive()) {
      throw new KvException(
          "the bucket %s still has a time to live: stop the processes that open it with one, upgrade Ashlar on all nodes, and retry"
              .formatted(name));
    }
    return changed != null;
  }

  /**
   * Writes all buckets to one file while the cluster runs. The file has each key as it was at some
   * moment during this call. It is not a snapshot of one moment. A client can restore only up to 1
   * MB for each key.
   *
   * @param file is created or replaced atomically, and only its owner can read it
   * @return the number of values
   * @throws NotEnoughReplicasException if the metadata group or a partition has no majority
   * @throws UncheckedIOException if the file cannot be written
   */
  public final long backup(Path file) {
    try {
      return new Backup(runtime).write(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the backup " + file, e);
    }
  }

  /**
   * Creates the buckets of a backup and writes their values, except those that have expired. The
   * cluster may have another size. If this fails halfway, {@linkplain #clearBucket clear} the
   * buckets and start again.
   *
   * <p>Each bucket keeps its storage and its replication factor. To change them, create the empty
   * bucket with the new options first.
   *
   * @param file from {@link #backup}; is verified before anything is written
   * @return the number of values
   * @throws KvException if the file is corrupt, or one of its buckets has values or needs more
   *     nodes or directories than this cluster has
   * @throws NotEnoughReplicasException if the metadata group or a partition has no majority
   * @throws UncheckedIOException if the file cannot be read
   */
  public final long restore(Path file) {
    return restore(file, new String[0]);
  }

  /**
   * Restores some buckets of a backup as {@link #restore(Path)} does, and leaves the others alone.
   *
   * @param file from {@link #backup}; is verified before anything is written
   * @param buckets their names, or none for all
   * @return the number of values
   * @throws KvException also if the file lacks one of the buckets
   */
  public final long restore(Path file, String... buckets) {
    try {
      return new Backup(runtime).restore(file, Set.copyOf(List.of(buckets)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the backup " + file, e);
    }
  }

  /** {@return a human-readable explanation of the state of this process and its connections} */
  public final String describe() {
    return runtime.describe();
  }

  /**
   * Stops this node or client. A node remains a member of its cluster, and syncs its buckets on
   * disk. Idempotent.
   *
   * <p>New calls fail immediately with an {@link IllegalStateException}, and have no effect. The
   * calls on buckets that have already begun get up to the {@linkplain KvStoreBuilder#timeout
   * timeout} to finish, including updates that wait for their turn, and so does a restore. An
   * iteration over a bucket and a backup fail at their next page. A membership change continues in
   * the cluster, but its caller stops waiting.
   *
   * <p>A node then finishes the writes that it carries out for others, and waits until its peers
   * have acknowledged its stop. With three or more replicas and majority quorums, and while the
   * other replicas are healthy, no call of another node or client fails. A process that is killed
   * instead leaves writes with unknown outcomes.
   *
   * <p>This method usually takes a few round trips, and at most the timeout plus a few seconds. If
   * another thread is already closing the store, it waits too.
   */
  @Override
  public final void close() {
    runtime.close();
  }
}

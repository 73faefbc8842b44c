package io.ashlar.kv.topology;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the topology that an application or an operator asks for. Each is idempotent. */
public sealed interface Request {
  /** The first byte of a request. The order of the constants is part of the format. */
  enum Kind {
    DEFINE,
    DROP,
    CHANGE,
    RECOVER,
    REFRESH
  }

  void write(ByteOutput out);

  /** Returns whether a client needs an administrator's permission for this request. */
  default boolean needsAdministrator() {
    return this instanceof Change || this instanceof Recover;
  }

  static Request read(ByteInput in) {
    return switch (Fields.readEnum(in, Kind.values())) {
      case DEFINE ->
          new Define(
              Fields.readText(in),
              Fields.readEnum(in, Model.values()),
              Fields.readBoolean(in) ? Fields.readEnum(in, BucketStorage.values()) : null,
              Fields.readInt(in),
              StoredType.read(in),
              StoredType.read(in));
      case RECOVER ->
          new Recover(Fields.readInt(in), Fields.readList(in, () -> Fields.readText(in)));
      case REFRESH -> in.remaining() == 0 ? new Refresh() : new LiftTimeToLive(Fields.readInt(in));
      case DROP -> new Drop(Fields.readInt(in));
      case CHANGE ->
          new Change(
              Fields.readBoolean(in) ? Topology.readHost(in) : null,
              Fields.readText(in),
              in.readText());
    };
  }

  /**
   * Creates a bucket, or adds a version of its value's type.
   *
   * @param storage the storage mode, or null to accept the existing bucket's mode or the default
   * @param replicas the replication factor, or 0 to accept the existing bucket's factor or the
   *     default
   */
  record Define(
      String name,
      Model model,
      @Nullable BucketStorage storage,
      int replicas,
      StoredType key,
      StoredType value)
      implements Request {
    /** Returns the request that records that the bucket has been opened with a time to live. */
    public Define markingTimeToLive() {
      return new Define(name, model, storage, replicas, key, value.timeToLiveMark());
    }

    /** Throws a {@link KvException} if the existing bucket cannot be opened like this. */
    public void requireCompatible(BucketDefinition bucket) {
      StoredType stored = bucket.values().get(0);
      require(model == bucket.model(), "the consistency", bucket.model(), model);
      require(
          storage == null || storage == bucket.storage(), "the storage", bucket.storage(), storage);
      require(
          replicas == 0 || replicas == bucket.replicas(),
          "the replication factor",
          bucket.replicas(),
          replicas);
      require(key.isVersionOf(bucket.key()), "keys of", bucket.key(), key);
      require(key.equals(bucket.key()), "keys of", "one structure", "one with other components");
      require(value.isVersionOf(stored), "values of", stored, value);
    }

    private void require(boolean isSame, String property, Object stored, @Nullable Object wanted) {
      if (!isSame) {
        throw new KvException(
            "the bucket %s has %s %s, not %s: open it as it was created, or copy it to a bucket with another name"
                .formatted(name, property, stored, wanted));
      }
    }

    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.DEFINE);
      out.writeText(name);
      Fields.writeEnum(out, model);
      Fields.writeBoolean(out, storage != null);
      if (storage != null) {
        Fields.writeEnum(out, storage);
      }
      out.writeVarint(replicas);
      key.write(out);
      value.write(out);
    }
  }

  /** Changes nothing. Its response follows every topology that was committed before it. */
  record Refresh() implements Request {
    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.REFRESH);
    }
  }

  /**
   * Lets a bucket accept values that state no expiry again. It is encoded as a {@link Refresh} with
   * an argument, so a node that does not know it responds without a change, and keeps its
   * connection.
   */
  record LiftTimeToLive(int bucket) implements Request {
    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.REFRESH);
      out.writeVarint(bucket);
    }
  }

  /** Deletes a bucket with all its data. */
  record Drop(int bucket) implements Request {
    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.DROP);
      out.writeVarint(bucket);
    }
  }

  /**
   * Adds a member, removes one, or both.
   *
   * @param address the address of the member that joins, or an empty string if none joins
   */
  record Change(@Nullable Host joins, String address, @Nullable String leaves) implements Request {
    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.CHANGE);
      Fields.writeBoolean(out, joins != null);
      if (joins != null) {
        Topology.writeHost(out, joins);
      }
      out.writeText(address);
      out.writeText(leaves);
    }
  }

  /**
   * Replaces a metadata group that has lost its majority. Any node carries this out, because there
   * is no leader.
   *
   * @param generation identifies the group to replace, so that a repeated request has no effect
   * @param incompleteBuckets the buckets in which the operator accepts the loss of whole partitions
   */
  record Recover(int generation, List<String> incompleteBuckets) implements Request {
    @Override
    public void write(ByteOutput out) {
      Fields.writeEnum(out, Kind.RECOVER);
      out.writeVarint(generation);
      Fields.writeList(out, incompleteBuckets, out::writeText);
    }
  }
}

package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A step of a {@link Transaction}. Immutable. */
public final class Operation {
  private static final byte[] NO_VALUE = new byte[0];

  /** The order of the constants is part of the format. */
  enum Kind {
    GET,
    PUT,
    APPEND,
    DELETE
  }

  final Kind kind;
  final String key;
  final byte[] value;
  final long lease;

  /** Provides the lease id at each use, because the group may have been replaced since. */
  private final @Nullable Lease attachedLease;

  Operation(Kind kind, String key, byte[] value, long lease) {
    this(kind, key, value, lease, null);
  }

  private Operation(
      Kind kind, String key, byte[] value, long lease, @Nullable Lease attachedLease) {
    this.attachedLease = attachedLease;
    this.kind = kind;
    this.key = MapFormat.requireUnicode(key, "key");
    this.value = Objects.requireNonNull(value, "value");
    this.lease = lease;
  }

  /**
   * {@return a read, whose entry appears in the {@link TransactionResult}}
   *
   * @param key the key
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Operation get(String key) {
    return new Operation(Kind.GET, key, NO_VALUE, 0);
  }

  /**
   * {@return a write of a key without a lease}
   *
   * @param key the key
   * @param value the new value
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Operation put(String key, byte[] value) {
    return new Operation(Kind.PUT, key, value.clone(), 0);
  }

  /**
   * {@return a write of a key that is deleted when a lease ends}
   *
   * @param key the key
   * @param value the new value
   * @param lease the lease
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Operation put(String key, byte[] value, Lease lease) {
    return new Operation(Kind.PUT, key, value.clone(), lease.id(), lease);
  }

  /**
   * {@return a deletion}
   *
   * @param key the key
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Operation delete(String key) {
    return new Operation(Kind.DELETE, key, NO_VALUE, 0);
  }

  void write(ByteOutput out) {
    out.writeByte(Fields.number(kind));
    out.writeText(key);
    out.writeArray(value);
    out.writeVarint(attachedLease == null ? lease : attachedLease.idInCurrentGroup());
  }

  static Operation read(ByteInput in) {
    return new Operation(
        Fields.constant(Kind.values(), in.readByte()),
        Fields.text(in),
        Fields.array(in),
        in.readVarint());
  }
}

package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import org.jspecify.annotations.Nullable;

/** A comparison in a {@link Transaction}. Immutable. */
public final class Condition {
  /** The order of the constants is part of the format. */
  enum Kind {
    VALUE,
    REVISION,
    TOKEN
  }

  final Kind kind;
  final String key;
  final byte @Nullable [] value;

  /** The expected revision or fencing token, depending on the kind. */
  final long number;

  private Condition(Kind kind, String key, byte @Nullable [] value, long number) {
    this.kind = kind;
    this.key = MapFormat.requireUnicode(key, "key");
    this.value = value;
    this.number = number;
  }

  /**
   * {@return the condition that a key has a value}
   *
   * @param key the key
   * @param value null if the key must be absent
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Condition valueIs(String key, byte @Nullable [] value) {
    return new Condition(Kind.VALUE, key, value == null ? null : value.clone(), 0);
  }

  /**
   * {@return the condition that a key has not changed since it was read}
   *
   * @param key the key
   * @param revision its {@link KeyValue#revision}, or 0 if it must be absent
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  public static Condition revisionIs(String key, long revision) {
    return new Condition(Kind.REVISION, key, null, revision);
  }

  /**
   * {@return the condition that a lock is still held, which fences the transaction}
   *
   * @param lock the name of the lock
   * @param token from {@link FencedLock.Hold#token}
   * @throws IllegalArgumentException if the name has half of a surrogate pair
   */
  public static Condition isHeld(String lock, long token) {
    return new Condition(Kind.TOKEN, lock, null, token);
  }

  void write(ByteOutput out) {
    out.writeByte(Fields.number(kind));
    out.writeText(key);
    out.writeArray(value);
    out.writeVarint(number);
  }

  static Condition read(ByteInput in) {
    return new Condition(
        Fields.constant(Kind.values(), in.readByte()),
        Fields.text(in),
        in.readArray(),
        in.readVarint());
  }
}

package io.ashlar.kv.coordinator;

import io.ashlar.kv.Context;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The siblings that a read of one key has seen. Immutable. */
public final class KeyContext implements Context {
  private static final int FORMAT = 1;

  /** Enough for thousands of actors, and small enough to parse without a risk. */
  private static final int MAX_TOKEN_LENGTH = 1 << 17;

  /** A hash of the bucket's name and the key. */
  private final long subject;

  /** Identifies the cluster and the bucket, whose counters restart if it is created again. */
  private final long origin;

  private final SiblingSet seen;

  private KeyContext(long subject, long origin, SiblingSet seen) {
    this.subject = subject;
    this.origin = origin;
    this.seen = seen;
  }

  /**
   * Returns the context of a read; without a definition, that of a writer that has read nothing.
   */
  public static KeyContext of(
      String bucket, byte[] encodedKey, Binding.@Nullable Bound bound, SiblingSet read) {
    return new KeyContext(
        subjectOf(bucket, encodedKey), bound == null ? 0 : originOf(bound), read.context());
  }

  private static long subjectOf(String bucket, byte[] encodedKey) {
    return Murmur3.hash64(Murmur3.hash64(bucket)) ^ Murmur3.hash64(encodedKey);
  }

  private static long originOf(Binding.Bound bound) {
    return bound.topology().clusterId() + bound.bucket().id();
  }

  /** Returns a context as one of a key, or throws an {@link IllegalArgumentException}. */
  public static KeyContext require(Context context, String bucket, byte[] encodedKey) {
    if (Objects.requireNonNull(context, "context") instanceof KeyContext read
        && read.subject == subjectOf(bucket, encodedKey)) {
      return read;
    }
    throw new IllegalArgumentException(
        "the context comes from a read of another key or bucket: read this key first");
  }

  /**
   * Returns what was seen in a bucket. A read of an earlier bucket of its name has seen nothing.
   */
  SiblingSet seenIn(Binding.Bound bound) {
    return origin == originOf(bound) ? seen : SiblingSet.EMPTY;
  }

  @Override
  public String token() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(FORMAT);
    out.writeLong(subject);
    out.writeLong(origin);
    seen.write(out);
    out.writeInt((int) Murmur3.hash64(out.array(), 0, out.size()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  /** Implements {@link Context#parse}. */
  public static KeyContext parse(String token) {
    try {
      if (token.length() > MAX_TOKEN_LENGTH) {
        throw new CodecException("it has more than " + MAX_TOKEN_LENGTH + " characters");
      }
      ByteInput in = Fields.input(Base64.getUrlDecoder().decode(token));
      Fields.requireVersion(in, FORMAT, "it");
      KeyContext context =
          new KeyContext(in.readLong(), in.readLong(), SiblingSet.read(in).context());
      if (!context.token().equals(token)) {
        throw new CodecException("its checksum is wrong");
      }
      return context;
    } catch (CodecException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the string is not the token of a context: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyContext context && token().equals(context.token());
  }

  @Override
  public int hashCode() {
    return token().hashCode();
  }

  @Override
  public String toString() {
    return token();
  }
}

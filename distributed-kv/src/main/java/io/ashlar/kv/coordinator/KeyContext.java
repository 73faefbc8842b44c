package io.ashlar.kv.coordinator;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The siblings that a read of one key has seen: the content of a context's token. Immutable. */
public final class KeyContext {
  private static final int FORMAT = 1;

  /**
   * The length limit of a token. It leaves room for thousands of actors (the replicas that have
   * created siblings), and bounds the work of parsing an untrusted token.
   */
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
   * Returns the context of a read. Pass a null {@code bound} for a writer that has read nothing.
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

  /**
   * Returns the versions that the read has seen, or none if it read an earlier bucket with the same
   * name.
   */
  SiblingSet seenIn(Binding.Bound bound) {
    return origin == originOf(bound) ? seen : SiblingSet.EMPTY;
  }

  /** Returns the values of a set that a write with this context would replace. */
  public List<byte[]> replacedIn(SiblingSet stored, Binding.Bound bound) {
    return stored.valuesReplacedBy(seenIn(bound));
  }

  /** Returns this context as a URL-safe string with a checksum. */
  public String token() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(FORMAT);
    out.writeLong(subject);
    out.writeLong(origin);
    seen.write(out);
    out.writeInt((int) Murmur3.hash64(out.array(), 0, out.size()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  /** Returns the context in a token of a key, or throws an {@link IllegalArgumentException}. */
  public static KeyContext parse(String token, String bucket, byte[] encodedKey) {
    ByteInput in = requireIntact(token);
    KeyContext context;
    try {
      context = new KeyContext(in.readLong(), in.readLong(), SiblingSet.read(in).context());
    } catch (CodecException e) {
      throw notAToken(e);
    }
    if (context.subject != subjectOf(bucket, encodedKey)) {
      throw new IllegalArgumentException(
          "the context comes from a read of another key or bucket: read this key first");
    }
    return context;
  }

  /** Checks the version and the checksum of a token, and returns the bytes between them. */
  public static ByteInput requireIntact(String token) {
    try {
      if (token.length() > MAX_TOKEN_LENGTH) {
        throw new CodecException("it has more than " + MAX_TOKEN_LENGTH + " characters");
      }
      byte[] bytes = Base64.getUrlDecoder().decode(token);
      int length = bytes.length - Integer.BYTES;
      if (length < 1
          || new ByteInput(bytes, length, Integer.BYTES).readInt()
              != (int) Murmur3.hash64(bytes, 0, length)) {
        throw new CodecException("its checksum is wrong");
      }
      ByteInput in = new ByteInput(bytes, 0, length);
      Fields.requireVersion(in, FORMAT, "it");
      return in;
    } catch (CodecException | IllegalArgumentException e) {
      throw notAToken(e);
    }
  }

  private static IllegalArgumentException notAToken(RuntimeException cause) {
    return new IllegalArgumentException(
        "the string is not the token of a context: " + cause.getMessage(), cause);
  }
}

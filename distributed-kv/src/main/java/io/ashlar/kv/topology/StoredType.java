package io.ashlar.kv.topology;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The type of keys or values, as a bucket remembers it.
 *
 * @param family the name of a JDK class, or a fixed string for all classes of the application,
 *     which may be renamed
 * @param codec the id of the codec
 * @param description the codec's description of the type, in Base64
 */
public record StoredType(String family, int codec, String description) {
  /** No real description equals this, because Base64 has no exclamation mark. */
  private static final String TIME_TO_LIVE_MARK = "!expires";

  private static final String LIFTED_MARK = "!lifted-";

  /**
   * Returns the pseudo-version that marks a bucket as one with a time to live. No value refers to
   * it. Earlier releases encode the topology again and would drop a new field, but they keep this
   * like any other version.
   */
  StoredType timeToLiveMark() {
    return new StoredType(family, codec, TIME_TO_LIVE_MARK);
  }

  /**
   * Returns a pseudo-version without a meaning, which keeps the position of a lifted mark. It
   * differs from all versions in a list, because a definition removes the duplicates from it.
   */
  StoredType placeholderIn(List<StoredType> versions) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> new StoredType(family, codec, LIFTED_MARK + number))
        .filter(placeholder -> !versions.contains(placeholder))
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether this is a pseudo-version, to which no value refers. */
  public boolean isMark() {
    return description.startsWith("!");
  }

  boolean isTimeToLiveMark() {
    return description.equals(TIME_TO_LIVE_MARK);
  }

  /** Returns whether a decoder of one type may be able to resolve values of the other. */
  boolean isVersionOf(StoredType other) {
    return family.equals(other.family) && codec == other.codec;
  }

  public void write(ByteOutput out) {
    out.writeText(family);
    out.writeVarint(codec);
    out.writeText(description);
  }

  public static StoredType read(ByteInput in) {
    return new StoredType(Fields.readText(in), Fields.readInt(in), Fields.readText(in));
  }

  @Override
  public String toString() {
    return family + " with codec " + codec;
  }
}

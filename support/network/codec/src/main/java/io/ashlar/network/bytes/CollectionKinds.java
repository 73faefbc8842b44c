package io.ashlar.network.bytes;

import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Notes which collections of one encoded value were sorted, or were sets in a field of the type
 * {@code Collection}. The value's bytes have only their elements, so a program that must continue
 * with the decoded collections, such as a replicated state machine, stores these notes beside them.
 * Not thread-safe.
 *
 * <p>A note consists of a <i>place</i> within the encoded bytes and a number for the kind. The
 * codec defines both.
 */
public final class CollectionKinds {
  private static final int VERSION = 1;

  private final NavigableMap<Integer, Integer> byPlace = new TreeMap<>();

  /** Creates empty notes, for {@link ByteOutput#keepCollectionKinds}. */
  public CollectionKinds() {}

  /**
   * {@return the notes that {@link #encode} has written}
   *
   * @param bytes the encoded notes
   * @throws CodecException if they are malformed, or of a newer version
   */
  public static CollectionKinds decode(byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    int version = in.readByte();
    if (version != VERSION) {
      throw new CodecException(
          "the kinds of collections have version "
              + version
              + ", but this release reads only "
              + VERSION);
    }
    CollectionKinds kinds = new CollectionKinds();
    for (int place = 0; in.remaining() > 0; ) {
      place += (int) in.readVarint();
      kinds.add(place, in.readByte());
    }
    return kinds;
  }

  /**
   * {@return a version byte, and for each note its distance from the previous place and its kind}
   */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(2 * byPlace.size() + 1);
    out.writeByte(VERSION);
    int previous = 0;
    for (Map.Entry<Integer, Integer> note : byPlace.entrySet()) {
      out.writeVarint(note.getKey() - previous);
      out.writeByte(note.getValue());
      previous = note.getKey();
    }
    return out.toByteArray();
  }

  /** {@return whether no collection needed a note} */
  public boolean isEmpty() {
    return byPlace.isEmpty();
  }

  /**
   * Adds a note. Only codecs call this.
   *
   * @param place identifies the collection
   * @param kind from 1 to 127
   */
  public void add(int place, int kind) {
    byPlace.put(place, kind);
  }

  /**
   * {@return the kind that was noted for a place, or 0} Only codecs call this.
   *
   * @param place identifies the collection
   */
  public int at(int place) {
    return byPlace.getOrDefault(place, 0);
  }

  /** Follows the bytes from a place onward, which have been moved. */
  void move(int from, int distance) {
    if (!byPlace.isEmpty() && byPlace.lastKey() >= from) {
      SortedMap<Integer, Integer> moved = new TreeMap<>(byPlace.tailMap(from));
      byPlace.tailMap(from).clear();
      moved.forEach((place, kind) -> byPlace.put(place + distance, kind));
    }
  }
}

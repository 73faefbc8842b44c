package io.ashlar.network.bytes;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Notes which mutable objects occur more than once in one encoded value. The value's bytes have a
 * copy for each occurrence, so a program that must continue with the decoded objects, such as a
 * replicated state machine, stores these notes beside them. Not thread-safe.
 *
 * <p>A note consists of a <i>place</i>, which is the position of a copy in the bytes, and the
 * number of its object. Positions stay valid for a reader that skips fields, whereas a count of
 * objects would not.
 */
public final class SharedObjects {
  private static final int VERSION = 1;
  private static final int INITIAL_CAPACITY = 16;

  /**
   * Unrelated owners share constants such as {@code List.of()}. They are decoded as mutable
   * collections, so each owner must get its own.
   */
  private static final Pattern CONSTANTS =
      Pattern.compile(
          "java\\.util\\.(ImmutableCollections|Collections\\$(Empty|Singleton|Unmodifiable|Copies)).*"
              + "|com\\.google\\.common\\.collect\\..*Immutable.*"
              + "|kotlin\\.collections\\.Empty.*");

  private static final ClassValue<Boolean> IS_CONSTANT =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return CONSTANTS.matcher(type.getName()).matches();
        }
      };

  private record Copy(int number, Class<?> decodedClass, Object type) {}

  // The notes, by ascending place. A large state has millions, so they are not objects.
  private int[] places = new int[INITIAL_CAPACITY];
  private int[] numbers = new int[INITIAL_CAPACITY];
  private int count;

  // Used only while writing.
  private final IdentityHashMap<Object, Integer> written = new IdentityHashMap<>();
  private final BitSet repeated = new BitSet();

  // Used only while reading.
  private final Map<Copy, Object> restored = new HashMap<>();

  /** Creates empty notes, for {@link ByteOutput#keepSharedObjects}. */
  public SharedObjects() {}

  /**
   * {@return the notes that {@link #encode} has written}
   *
   * @param bytes the encoded notes
   * @throws CodecException if they are malformed, or of a newer version
   */
  public static SharedObjects decode(byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    int version = in.readByte();
    if (version != VERSION) {
      throw new CodecException(
          "the notes on shared objects have version %s, but this release reads only %s"
              .formatted(version, VERSION));
    }
    SharedObjects notes = new SharedObjects();
    for (int place = 0; in.remaining() > 0; ) {
      place += (int) in.readVarint();
      notes.append(place, (int) in.readVarint());
    }
    return notes;
  }

  /**
   * {@return a version byte, and for each copy of a shared object its distance from the previous
   * place and the object's number}
   */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(VERSION);
    int previous = 0;
    for (int i = 0; i < count; i++) {
      if (repeated.get(numbers[i])) {
        out.writeVarint(places[i] - previous);
        out.writeVarint(numbers[i]);
        previous = places[i];
      }
    }
    return out.toByteArray();
  }

  /** {@return whether no object was written twice} */
  public boolean isEmpty() {
    return repeated.isEmpty();
  }

  /**
   * Notes an object that is written next. Only codecs call this.
   *
   * @param place the size of the output. If a converted object and its substitute have the same
   *     place, the first one counts
   * @param object a value that may be mutable
   */
  public void add(int place, Object object) {
    if (IS_CONSTANT.get(object.getClass()) || (count > 0 && places[count - 1] == place)) {
      return;
    }
    int next = written.size();
    Integer known = written.putIfAbsent(object, next);
    if (known != null) {
      repeated.set(known);
    }
    append(place, known == null ? next : known);
  }

  private void append(int place, int number) {
    if (count == places.length) {
      places = Arrays.copyOf(places, 2 * count);
      numbers = Arrays.copyOf(numbers, 2 * count);
    }
    places[count] = place;
    numbers[count++] = number;
  }

  /**
   * {@return the first decoded copy of an object} Only codecs call this.
   *
   * @param place the position at which the copy began
   * @param decoded the copy
   * @param type only copies with the same class and an equal type stand for each other, because
   *     another version may declare different types for them
   */
  public Object firstCopy(int place, Object decoded, Object type) {
    int index = Arrays.binarySearch(places, 0, count, place);
    return index < 0
        ? decoded
        : restored.computeIfAbsent(
            new Copy(numbers[index], decoded.getClass(), type), _ -> decoded);
  }

  /** Follows the bytes from a place onward, which have been moved. */
  void move(int from, int distance) {
    for (int i = count - 1; i >= 0 && places[i] >= from; i--) {
      places[i] += distance;
    }
  }
}

package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Builds the decoder that reads the types of another version into ours, as Avro's schema resolution
 * does.
 *
 * <p>An incompatible difference causes an error only when a value that it affects is read. So an
 * unknown variant or a changed record in an empty list does not stop a rolling upgrade.
 */
final class SchemaResolver {
  private static final int MAX_DEPTH = 4 * ByteOutput.MAX_DEPTH;

  /**
   * How many of the sender's types may be read as one of ours. Each costs a decoder for all of our
   * fields, so this keeps the decoders proportional to the two descriptions.
   */
  private static final int MAX_WRITERS = 8;

  private record Pair(Shape reader, Description writer) {}

  private final Map<Pair, Decoder<Object>> decoders = new HashMap<>();
  private final Map<Shape, Integer> writerCounts = new HashMap<>();
  private int depth;

  /** Returns a decoder that fails. */
  static Decoder<Object> failing(String problem) {
    return in -> {
      throw new CodecException(problem);
    };
  }

  /**
   * Returns the decoder of one part.
   *
   * @param place names the part in messages, for example {@code Order.price}
   */
  Decoder<Object> of(Shape reader, Description writer, String place) {
    if (!reader.onTheWire().accepts(writer)) {
      return failing(mismatch(place, writer));
    }
    if (++depth > MAX_DEPTH) {
      throw new CodecException("types are nested more than " + MAX_DEPTH + " times");
    }
    Decoder<Object> decoder =
        reader.isRecursive()
            ? resolveCached(reader, writer, place)
            : reader.resolve(writer, this, place);
    depth--;
    return decoder;
  }

  static String mismatch(String place, Description writer) {
    return place + " has another type in the writer's version: " + writer;
  }

  private Decoder<Object> resolveCached(Shape reader, Description writer, String place) {
    Pair pair = new Pair(reader, writer);
    Decoder<Object> known = decoders.get(pair);
    if (known == null) {
      if (writerCounts.merge(reader, 1, Integer::sum) > MAX_WRITERS) {
        return failing(
            "the type of "
                + place
                + " replaces more than "
                + MAX_WRITERS
                + " types of the writer's version");
      }
      AtomicReference<Decoder<Object>> resolved = new AtomicReference<>();
      known = in -> Objects.requireNonNull(resolved.get()).read(in);
      decoders.put(pair, known); // before its parts, which may have the same type
      resolved.set(reader.resolve(writer, this, place));
    }
    return known;
  }
}

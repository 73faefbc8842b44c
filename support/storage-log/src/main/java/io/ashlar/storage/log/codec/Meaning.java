package io.ashlar.storage.log.codec;

import static java.util.stream.Collectors.joining;

import io.ashlar.storage.log.StorageCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of the bytes that a codec writes.
 *
 * @param encoding such as {@code longs} or {@code recordKeys(String,int)}
 * @param positions for a record key, the position of each component by its name. After a renaming,
 *     several names have the same position
 */
public record Meaning(String encoding, Map<String, Integer> positions) {
  /** The meaning of raw bytes and of the application's own codecs, which contradicts no other. */
  public static final Meaning UNKNOWN = new Meaning("unknown", Map.of());

  /** JSON is text, and {@code recordValues} compares the names of fields in each value itself. */
  private static final Meaning TEXT = new Meaning("text", Map.of());

  private static final Map<StorageCodec<?>, Meaning> SCALARS =
      Map.of(
          StorageCodec.ints(), new Meaning("ints", Map.of()),
          StorageCodec.longs(), new Meaning("longs", Map.of()),
          StorageCodec.doubles(), new Meaning("doubles", Map.of()),
          StorageCodec.strings(), TEXT);

  static Meaning of(StorageCodec<?> codec) {
    if (codec instanceof RecordKeyCodec<?> record) {
      return record.meaning();
    }
    return codec instanceof RecordValueCodec ? TEXT : SCALARS.getOrDefault(codec, UNKNOWN);
  }

  static Meaning ofRecord(List<KeyComponentType> types, List<String> names) {
    Map<String, Integer> positions = new HashMap<>();
    names.forEach(name -> positions.put(name, positions.size()));
    return new Meaning(
        types.stream().map(KeyComponentType::javaName).collect(joining(",", "recordKeys(", ")")),
        Map.copyOf(positions));
  }

  /** Parses a result of {@link #format}. */
  static Meaning parse(String line) {
    List<String> words = List.of(line.split(" ", -1));
    Map<String, Integer> positions = new HashMap<>();
    for (String word : words.subList(1, words.size())) {
      int equals = word.indexOf('=');
      positions.put(word.substring(0, equals), Integer.valueOf(word.substring(equals + 1)));
    }
    return new Meaning(words.get(0), Map.copyOf(positions));
  }

  public String format() {
    return positions.entrySet().stream()
        .map(position -> " " + position.getKey() + "=" + position.getValue())
        .sorted()
        .collect(joining("", encoding, ""));
  }

  /** Describes how this meaning contradicts a stored one, or returns null if it does not. */
  @Nullable String contradiction(Meaning stored) {
    if (equals(UNKNOWN) || stored.equals(UNKNOWN)) {
      return null;
    }
    if (!encoding.equals(stored.encoding)) {
      return "as %s, not as %s".formatted(stored.encoding, encoding);
    }
    return positions.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .filter(own ->
            !own.getValue().equals(stored.positions.getOrDefault(own.getKey(), own.getValue())))
        .findFirst()
        .map(own ->
            "with '%s' as component %s, not %s"
                .formatted(
                    own.getKey(),
                    stored.positions.getOrDefault(own.getKey(), 0) + 1,
                    own.getValue() + 1))
        .orElse(null);
  }

  /** Adds the names of renamed components, so that a later swap of those is noticed too. */
  Meaning withNamesOf(Meaning renamed) {
    if (!encoding.equals(renamed.encoding)) {
      return this;
    }
    Map<String, Integer> all = new HashMap<>(renamed.positions);
    all.putAll(positions);
    return new Meaning(encoding, Map.copyOf(all));
  }
}

package io.ashlar.storage.btree.table;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The plan of a query, in the terms of MySQL's {@code EXPLAIN}.
 *
 * @param type how the index is read
 * @param possibleKeys the indexes that the condition restricts
 * @param key the index that is read
 * @param rows the committed entries that are read. The count is exact, except that it is 1 for
 *     {@link Type#CONST}, and an estimate if a limit ends the scan early
 * @param lookups the rows that are then fetched from the primary index, at most. 0 if the index
 *     covers the query
 * @param sorts whether the rows must be sorted in memory
 * @param unused for each other index, why it was not used
 */
public record Explanation(
    Type type,
    List<String> possibleKeys,
    String key,
    long rows,
    long lookups,
    boolean sorts,
    Map<String, String> unused) {

  /** The ways to read an index, the best first. */
  public enum Type {
    /** One row by a primary or unique key. */
    CONST,
    /** The entries with equal leading columns. */
    REF,
    /** Ranges of keys. */
    RANGE,
    /** A whole secondary index, for its order or because it covers the query. */
    INDEX,
    /** The whole table. */
    ALL
  }

  /** {@return one line for the plan, and one for each unused index} */
  @Override
  public String toString() {
    StringBuilder lines =
        new StringBuilder(
            "type=%s possible_keys=%s key=%s rows=%s lookups=%s sort=%s"
                .formatted(
                    type == Type.ALL ? type : type.name().toLowerCase(Locale.ROOT),
                    possibleKeys,
                    key,
                    rows,
                    lookups,
                    sorts ? "yes" : "no"));
    unused.forEach(
        (index, reason) -> lines.append("\n  not ").append(index).append(": ").append(reason));
    return lines.toString();
  }
}

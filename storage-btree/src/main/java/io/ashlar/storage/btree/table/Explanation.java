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
 * @param rows the number of committed entries that are read. The count is exact, except that it is
 *     1 for {@link Type#CONST}, and an estimate if a limit ends the scan early
 * @param lookups the maximum number of rows that are then fetched from the primary index, or 0 if
 *     the index covers the query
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

  /** The access types, from the most selective to the least selective. */
  public enum Type {
    /** Looks up one row by its primary key or a unique key. */
    CONST,
    /** Scans the index entries whose leading columns equal the given values. */
    REF,
    /** Scans one or more key ranges of an index. */
    RANGE,
    /** Scans a whole secondary index, because it provides the sort order or covers the query. */
    INDEX,
    /** Scans the whole table. */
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

package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.jdbc.Jdbc;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A table of the application.
 *
 * @param qualifiedName the quoted schema and name
 * @param rule null for a table that is only on the home shard
 * @param keyType null unless the table is sharded and has a valid key
 * @param keyLength the limit of a {@code varchar} key, or the largest int
 */
public record Table(
    String name,
    String qualifiedName,
    List<String> columns,
    @Nullable Rule rule,
    @Nullable KeyType keyType,
    int keyLength) {

  public boolean isSharded() {
    return rule != null && rule.isSharded();
  }

  public boolean isReference() {
    return rule != null && !rule.isSharded();
  }

  /** Returns the key of a sharded table. */
  public String key() {
    return requireNonNull(rule).key();
  }

  boolean isColocatedWith(Table other) {
    return keyType == other.keyType
        && requireNonNull(rule).isColocatedWith(requireNonNull(other.rule));
  }

  /** Returns the bucket of a key, or -1 if PostgreSQL might convert the value differently. */
  public int bucket(Object value) {
    Object key = requireNonNull(keyType).convert(value);
    // An insert silently cuts trailing spaces off a string that is too long.
    boolean cut =
        key instanceof String text
            && text.endsWith(" ")
            && text.codePointCount(0, text.length()) > keyLength;
    return key == null || cut ? -1 : requireNonNull(rule).bucket(key);
  }

  /** Returns SQL for the bucket of a row, whose columns have a prefix such as {@code "NEW."}. */
  public String bucketSql(String prefix) {
    return requireNonNull(rule).bucketSql(prefix + Jdbc.identifier(key()), requireNonNull(keyType));
  }

  /** Returns a condition for the rows of some buckets. */
  public String inBuckets(String prefix, BitSet buckets) {
    return bucketSql(prefix) + " = ANY('" + buckets + "'::int[])";
  }

  /** Returns a query for a checksum of some rows, which does not depend on their order. */
  public String checksumSql(String condition) {
    return "SELECT count(*) || ' ' || coalesce(sum(hashtextextended(ROW(%s)::text, 0)), 0) FROM %s WHERE %s"
        .formatted(
            columns.stream().sorted().map(Jdbc::identifier).collect(joining(", ")),
            qualifiedName,
            condition);
  }
}

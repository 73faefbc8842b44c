package io.ashlar.sharding.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.jdbc.Jdbc;
import java.util.BitSet;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a sharded table on one shard.
 *
 * @param qualifiedName the quoted schema and name
 * @param keyType null if the key is missing or cannot be a shard key
 * @param fence the name of the function that its fence trigger calls, or null without that trigger
 */
public record Table(
    String name,
    String qualifiedName,
    Map<String, Column> columns,
    Partitioning partitioning,
    String key,
    @Nullable KeyType keyType,
    @Nullable String fence) {

  /**
   * A column.
   *
   * @param type its name in {@code pg_type}, with a schema unless it is built in
   * @param collation its quoted collation, or null for the database's default collation
   */
  public record Column(String name, String type, @Nullable String collation) {}

  /** Returns the bucket of a key, or -1 if it is not certain how PostgreSQL converts the value. */
  public int bucketOf(@Nullable Object value) {
    Object converted = value == null ? null : requireNonNull(keyType).convert(value);
    return converted == null ? -1 : partitioning.bucketOf(converted);
  }

  /** Returns SQL for the bucket of a row, whose columns have a prefix such as {@code "NEW."}. */
  public String bucketSql(String prefix) {
    return partitioning.sql(prefix + Jdbc.identifier(key), requireNonNull(keyType));
  }

  /** Returns a condition for the rows of some buckets. */
  public String inBuckets(BitSet buckets) {
    return bucketSql("") + " = ANY('" + buckets + "'::int[])";
  }

  /**
   * Returns the name that the function of the fence must have. It is a digest of the bucket's
   * formula, so the trigger also records by which key and strategy the rows were placed.
   */
  public String expectedFence() {
    String digest = UUID.nameUUIDFromBytes(bucketSql("").getBytes(UTF_8)).toString();
    return "fence_" + digest.replace("-", "");
  }

  /** Returns whether the shard enforces the declared key and strategy. */
  public boolean isFenced() {
    return keyType != null && expectedFence().equals(fence);
  }

  /** Returns a query for a checksum of some buckets, which does not depend on the row order. */
  public String checksumSql(BitSet buckets) {
    return "SELECT count(*) || ' ' || coalesce(sum(hashtextextended(ROW(%s)::text, 0)), 0) FROM %s WHERE %s"
        .formatted(
            columns.keySet().stream().sorted().map(Jdbc::identifier).collect(joining(", ")),
            qualifiedName,
            inBuckets(buckets));
  }
}

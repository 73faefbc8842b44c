package io.ashlar.sharding.cluster;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.schema.Partitioning;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which shard owns each bucket. Immutable; every shard stores a copy.
 *
 * @param version grows with each change, and with each migration; 0 while the first map is being
 *     written
 * @param shards the shards that own buckets, or are about to
 * @param owners the name of the owning shard, indexed by bucket
 * @param move null unless some buckets have rows on two shards
 */
public record ShardMap(
    long version, List<String> shards, List<String> owners, @Nullable Move move) {
  /**
   * A move in progress: buckets of one owner whose rows also exist on a second shard.
   *
   * @param copy the shard that holds their rows without owning them
   * @param incoming whether that copy is being filled, rather than deleted
   */
  public record Move(BitSet buckets, String copy, boolean incoming) {}

  private static final String READ =
      """
      SELECT version, shards, ARRAY(SELECT owner FROM ashlar_sharding.bucket ORDER BY bucket), m.*
      FROM ashlar_sharding.shard, (SELECT coalesce(array_agg(bucket::text), '{}'), min(copy), bool_or(incoming)
                                   FROM ashlar_sharding.bucket WHERE copy IS NOT NULL) m\
      """;

  private static final String WRITE =
      """
      INSERT INTO ashlar_sharding.bucket AS b
      SELECT n - 1, owner, m.copy, m.copy IS NOT NULL AND ?
      FROM unnest(?::text[]) WITH ORDINALITY u(owner, n),
        LATERAL (SELECT CASE WHEN n - 1 = ANY(?::text::int[]) THEN ?::text END) m(copy)
      WHERE NOT EXISTS (SELECT FROM ashlar_sharding.bucket o
                        WHERE o.bucket = n - 1 AND o.owner = u.owner AND o.copy IS NULL AND m.copy IS NULL)
      ON CONFLICT (bucket) DO UPDATE SET owner = excluded.owner, copy = excluded.copy, incoming = excluded.incoming\
      """;

  /** Assigns the buckets round-robin, so that a modulus or a list of ranges uses all shards. */
  static ShardMap initial(List<String> shards) {
    return new ShardMap(
        0,
        shards,
        IntStream.range(0, Partitioning.BUCKETS)
            .mapToObj(b -> shards.get(b % shards.size()))
            .toList(),
        null);
  }

  /** Reads the map that a shard stores, in one snapshot. */
  public static ShardMap read(Connection connection) throws SQLException {
    return Jdbc.list(
            connection,
            READ,
            row -> {
              BitSet moving = new BitSet();
              Jdbc.array(row, 4).forEach(bucket -> moving.set(Integer.parseInt(bucket)));
              return new ShardMap(
                  row.getLong(1),
                  Jdbc.array(row, 2),
                  Jdbc.array(row, 3),
                  moving.isEmpty() ? null : new Move(moving, row.getString(5), row.getBoolean(6)));
            })
        .get(0);
  }

  /**
   * Stores this map on a shard within the caller's transaction, if the shard's map is older.
   * Returns whether it did.
   */
  public boolean write(Connection connection) throws SQLException {
    String update = "UPDATE ashlar_sharding.shard SET version = ?, shards = ? WHERE version < ?";
    if (Jdbc.update(connection, update, version, shards, version) == 0) {
      return false;
    }
    Jdbc.update(
        connection,
        WRITE,
        move != null && move.incoming(),
        owners,
        move == null ? "{}" : move.buckets().toString(),
        move == null ? "" : move.copy());
    return true;
  }

  /** Returns the next version, with another move or none. */
  public ShardMap with(@Nullable Move next) {
    return new ShardMap(version + 1, shards, owners, next);
  }

  /** Returns the next version, in which the owner and the copy of the move have changed places. */
  public ShardMap switched() {
    Move done = requireNonNull(move);
    List<String> next = new ArrayList<>(owners);
    done.buckets().stream().forEach(bucket -> next.set(bucket, done.copy()));
    return new ShardMap(version + 1, shards, next, new Move(done.buckets(), moveSource(), false));
  }

  /** Returns the owner of the buckets that move. */
  public String moveSource() {
    return owners.get(requireNonNull(move).buckets().nextSetBit(0));
  }

  public BitSet bucketsOf(String shard) {
    BitSet buckets = new BitSet();
    IntStream.range(0, owners.size())
        .filter(b -> owners.get(b).equals(shard))
        .forEach(buckets::set);
    return buckets;
  }

  /** Returns the owners of some buckets, in the order of the shards. */
  public List<String> ownersOf(BitSet buckets) {
    Set<String> found = buckets.stream().mapToObj(owners::get).collect(Collectors.toSet());
    return shards.stream().filter(found::contains).toList();
  }

  /** Returns the buckets whose rows a shard may hold without owning them. */
  public BitSet copiesOn(String shard) {
    return move != null && move.copy().equals(shard) ? move.buckets() : new BitSet();
  }

  /**
   * Reads the map that describes the rows which a shard really has. Usually that is its stored map.
   * But the target of a move learns of the switch after the source. If the target was ready for the
   * switch, and this map shows that it has happened, the result includes it.
   */
  public ShardMap readActual(String shard, Connection connection) throws SQLException {
    return actual(shard, read(connection), connection);
  }

  ShardMap actual(String shard, ShardMap stored, Connection connection) throws SQLException {
    Move pending = stored.move;
    String ready = "SELECT FROM ashlar_sharding.shard WHERE ready > ?";
    boolean hasSwitched =
        pending != null
            && pending.incoming()
            && pending.copy().equals(shard)
            && version > stored.version
            && pending.buckets().intersects(bucketsOf(shard))
            && Jdbc.exists(connection, ready, stored.version);
    return hasSwitched ? stored.switched() : stored;
  }

  /** Returns whether a shard with an older map has exactly the rows that this map expects. */
  boolean agreesOn(String shard, ShardMap older) {
    BitSet copies = older.copiesOn(shard);
    return older.bucketsOf(shard).equals(bucketsOf(shard))
        && (copies.isEmpty() || copies.equals(copiesOn(shard)));
  }
}

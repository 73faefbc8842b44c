package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Parameters;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a statement may run. It does not depend on the parameters or the shard map, so it is
 * cached.
 *
 * @param pins one for each use of a sharded table; empty if one of them is not fixed
 * @param insert the rows of an insert into a sharded table, or null
 * @param scatter how a query runs on several shards, or null
 * @param rejection why the statement cannot run on several shards, or null
 * @param isBackfill whether it is a write that each shard can apply to its own rows
 */
public record Plan(
    Kind kind,
    Access access,
    List<Pin> pins,
    @Nullable Insert insert,
    @Nullable Scatter scatter,
    @Nullable Rejection rejection,
    boolean isBackfill) {

  /** The kinds of routes. */
  public enum Kind {
    /** Uses no sharded table, and writes no reference table. */
    HOME,
    /** Runs on every shard without a transaction: {@code SET}, {@code VACUUM}. */
    SESSION,
    /** DDL, which runs on every shard in a transaction. */
    SCHEMA,
    /** Writes a reference table. */
    REFERENCE,
    SHARDED
  }

  /** The strongest effect of a statement on rows. */
  public enum Access {
    READ,
    LOCK,
    /** The statement {@code LOCK TABLE}. */
    TABLE_LOCK,
    WRITE
  }

  static Plan of(Kind kind, Access access) {
    return new Plan(kind, access, List.of(), null, null, null, false);
  }

  /** Returns whether it makes the same change on every shard. */
  public boolean isEverywhere() {
    return kind == Kind.REFERENCE || kind == Kind.SCHEMA;
  }

  /** Returns the buckets that an execution touches, or null if they are unknown. */
  public @Nullable BitSet buckets(Parameters parameters) throws SQLException {
    BitSet buckets = new BitSet(Rule.BUCKETS);
    for (Pin pin : pins) {
      if (!pin.addBuckets(parameters, buckets)) {
        return null;
      }
    }
    if (insert != null) {
      for (int row = 0; row < insert.keys().size(); row++) {
        buckets.set(insert.bucket(row, parameters));
      }
    }
    return pins.isEmpty() && insert == null ? null : buckets;
  }

  /** Returns the exception for an execution that needs several shards and cannot have them. */
  public SQLException rejected() {
    Rejection known = requireNonNull(rejection);
    return Errors.rejected(known.reason(), known.remedy());
  }
}

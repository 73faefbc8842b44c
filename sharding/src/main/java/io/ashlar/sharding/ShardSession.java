package io.ashlar.sharding;

import java.sql.Connection;
import java.sql.SQLException;

/** The part of a logical connection that routing needs. */
interface ShardSession {
  /** Returns the physical connection to a shard, and borrows it if necessary. */
  Connection on(String shard) throws SQLException;

  /** Returns whether a map describes a shard, by a lease or by asking it. */
  boolean isCurrent(ShardMap map, String shard) throws SQLException;
}

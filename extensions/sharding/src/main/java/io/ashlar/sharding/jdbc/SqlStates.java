package io.ashlar.sharding.jdbc;

/**
 * The SQLSTATEs that this module throws or looks for. The appendix "Error Codes" of PostgreSQL's
 * manual lists them.
 */
public final class SqlStates {
  public static final String NO_DATA = "02000";
  public static final String UNABLE_TO_CONNECT = "08001";
  public static final String TRANSACTION_RESOLUTION_UNKNOWN = "08007";
  public static final String FEATURE_NOT_SUPPORTED = "0A000";
  public static final String INVALID_PARAMETER_VALUE = "22023";
  public static final String UNIQUE_VIOLATION = "23505";
  public static final String NO_ACTIVE_SQL_TRANSACTION = "25P01";
  public static final String SERIALIZATION_FAILURE = "40001";
  public static final String DEADLOCK_DETECTED = "40P01";
  public static final String UNDEFINED_TABLE = "42P01";
  public static final String OBJECT_NOT_IN_PREREQUISITE_STATE = "55000";
  public static final String LOCK_NOT_AVAILABLE = "55P03";
  public static final String QUERY_CANCELED = "57014";
  public static final String CONFIG_FILE_ERROR = "F0000";
  public static final String DATA_CORRUPTED = "XX001";

  /** Our own code, which {@code shard-1.sql} raises if a query expects another shard map. */
  public static final String OTHER_MAP_VERSION = "AS002";

  private SqlStates() {}
}

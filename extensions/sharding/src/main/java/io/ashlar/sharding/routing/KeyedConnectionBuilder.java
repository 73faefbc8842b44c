package io.ashlar.sharding.routing;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import java.sql.Connection;
import java.sql.ConnectionBuilder;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.ShardingKey;
import java.sql.ShardingKeyBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** JDBC's own API for binding a connection to a shard key. Not thread-safe. */
public final class KeyedConnectionBuilder implements ConnectionBuilder {
  private final Function<List<Object>, DataSource> bySubkeys;
  private @Nullable ShardingKey key;
  private @Nullable String unsupported;

  private record Key(List<Object> subkeys) implements ShardingKey {}

  /** Collects a value, or a table name and a value. */
  public static final class KeyBuilder implements ShardingKeyBuilder {
    private final List<Object> subkeys = new ArrayList<>();

    @Override
    public ShardingKeyBuilder subkey(Object subkey, SQLType type) {
      subkeys.add(requireNonNull(subkey, "subkey"));
      return this;
    }

    @Override
    public ShardingKey build() throws SQLException {
      if (subkeys.size() != 1 && !(subkeys.size() == 2 && subkeys.get(0) instanceof String)) {
        throw Errors.invalid(
            "A sharding key is a value, or a table name and a value, but not " + subkeys, "22023");
      }
      return new Key(List.copyOf(subkeys));
    }
  }

  /** The function receives no subkeys for an unbound connection. */
  public KeyedConnectionBuilder(Function<List<Object>, DataSource> bySubkeys) {
    this.bySubkeys = bySubkeys;
  }

  @Override
  public ConnectionBuilder shardingKey(@Nullable ShardingKey shardingKey) {
    key = shardingKey;
    return this;
  }

  @Override
  public ConnectionBuilder superShardingKey(@Nullable ShardingKey superKey) {
    return rejectIfSet("superShardingKey", superKey);
  }

  @Override
  public ConnectionBuilder user(@Nullable String user) {
    return rejectIfSet("user", user);
  }

  @Override
  public ConnectionBuilder password(@Nullable String password) {
    return rejectIfSet("password", password);
  }

  private ConnectionBuilder rejectIfSet(String option, @Nullable Object value) {
    unsupported = value == null ? unsupported : option;
    return this;
  }

  @Override
  public Connection build() throws SQLException {
    if (unsupported != null) {
      throw Errors.rejected(unsupported + " is not supported", "Set only the shardingKey");
    }
    if (key != null && !(key instanceof Key)) {
      throw Errors.invalid(key + " does not come from createShardingKeyBuilder()", "22023");
    }
    return bySubkeys.apply(key instanceof Key own ? own.subkeys() : List.of()).getConnection();
  }
}

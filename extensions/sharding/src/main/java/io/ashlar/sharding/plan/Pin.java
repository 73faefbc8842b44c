package io.ashlar.sharding.plan;

import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import io.ashlar.sharding.sql.Token.Kind;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values, each a literal or a parameter, to which the key of a table is fixed. */
public record Pin(Table table, List<Value> values) {
  private static final Set<String> LOSSLESS_CASTS =
      Set.of("int", "integer", "bigint", "int4", "int8", "text", "varchar", "uuid");

  /**
   * A literal or a parameter.
   *
   * @param index of the parameter, or 0
   * @param isArray whether the parameter is the array of {@code = ANY(?)}
   */
  public record Value(@Nullable Object literal, int index, boolean isArray) {
    /** Returns the value that an expression is, or null if it is anything else. */
    static @Nullable Value of(Sql expression, Table table) {
      Sql sql = expression.bare();
      if (sql.at(0).is("cast") && sql.skip(1) == sql.size() && sql.at(sql.size() - 3).is("as")) {
        sql = Sql.of(sql.slice(2, sql.size() - 3), "::", sql.at(sql.size() - 2));
      }
      if (sql.size() == 3 && sql.at(1).is("::") && sql.at(2).isAny(LOSSLESS_CASTS)) {
        // '007'::int is stored in a text column as '7'.
        boolean toText = sql.at(2).is("text") || sql.at(2).is("varchar");
        sql = toText == (table.keyType() == KeyType.TEXT) ? sql.slice(0, 1) : sql;
      }
      Token first = sql.at(0);
      if (sql.size() == 2 && first.is("-") && sql.at(1).text().matches("\\d+")) {
        return new Value(new BigInteger("-" + sql.at(1).text()), 0, false);
      }
      if (sql.size() != 1) {
        return null;
      }
      if (first.kind() == Kind.PARAMETER || first.is("null")) {
        return new Value(null, first.index(), false);
      }
      String text = first.text();
      if (first.kind() == Kind.STRING && text.startsWith("'")) {
        return new Value(text.substring(1, text.length() - 1).replace("''", "'"), 0, false);
      }
      return text.matches("\\d+") ? new Value(new BigInteger(text), 0, false) : null;
    }

    /** Returns the value in an execution; null for SQL's null. */
    public @Nullable Object in(Parameters parameters) throws SQLException {
      return index == 0 ? literal : parameters.value(index);
    }
  }

  /** Adds the buckets of the values, and returns false if one is unknown. Null matches no row. */
  boolean addBuckets(Parameters parameters, BitSet buckets) throws SQLException {
    for (Value value : values) {
      Object key = value.in(parameters);
      if (!value.isArray()) {
        if (!addBucket(key, buckets)) {
          return false;
        }
        continue;
      }
      Object array = key instanceof java.sql.Array wrapper ? wrapper.getArray() : key;
      if (!(array instanceof Object[] elements)) {
        return false;
      }
      for (Object element : elements) {
        if (!addBucket(element, buckets)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean addBucket(@Nullable Object key, BitSet buckets) {
    if (key == null) {
      return true;
    }
    int bucket = table.bucket(key);
    if (bucket >= 0) {
      buckets.set(bucket);
    }
    return bucket >= 0;
  }
}

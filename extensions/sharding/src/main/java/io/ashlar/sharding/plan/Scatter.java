package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.sql.Block;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A query that runs on several shards.
 *
 * <p>Without aggregates, {@code DISTINCT}, {@code ORDER BY} and {@code LIMIT}, the results of the
 * shards are concatenated. Otherwise the shards return partial rows, and a {@link Merge} turns them
 * into the result.
 */
public final class Scatter {
  /** Stands for the condition that hides the rows of buckets that a shard does not own. */
  private static final Token OWNED = Token.of(Token.Kind.WORD, "TRUE");

  private static final int MAX_MERGES = 16;

  private final Catalog catalog;
  private final Sql sql;
  private final Block.Clauses clauses;
  private final List<Analysis.Use> sources;
  private final Analysis.Use anchor;
  private final Sql where;

  /** By the types of the parameters, which can change the types of the columns. */
  private final Map<String, Merge> merges = new ConcurrentHashMap<>();

  /** Prepares rewritten SQL on some shard, with the caller's parameters. */
  public interface Database {
    PreparedStatement prepare(Sql sql) throws SQLException;
  }

  Scatter(Catalog catalog, Sql sql, Block block, List<Analysis.Use> uses, Analysis.Use anchor) {
    this.catalog = catalog;
    this.sql = sql;
    this.clauses = requireNonNull(block.clauses());
    this.sources = uses.subList(0, block.sources().size());
    this.anchor = anchor;
    this.where = block.where();
  }

  static Sql afterWhere(Block.Clauses clauses) {
    return Sql.of(
        Sql.list(clauses.items().stream().map(Block.Item::expression).toList()),
        Sql.list(clauses.groupBy()).after(","),
        clauses.having().after(","),
        Sql.list(clauses.orderBy().stream().map(Block.Order::expression).toList()).after(","),
        clauses.limit().after(","),
        clauses.offset().after(","));
  }

  static boolean isGrouped(Catalog catalog, Block.Clauses clauses) {
    return !clauses.groupBy().isEmpty()
        || !clauses.having().isEmpty()
        || Grouping.hasAggregate(catalog, afterWhere(clauses));
  }

  static boolean isStar(Block.Item item) {
    return item.expression().at(item.expression().size() - 1).is("*");
  }

  /** Returns the buckets that can have rows of the result, or null for all. */
  public @Nullable BitSet buckets(Parameters parameters) throws SQLException {
    BitSet buckets = new BitSet();
    return anchor.values != null
            && new Pin(anchor.table(), anchor.values).addBuckets(parameters, buckets)
        ? buckets
        : null;
  }

  /** Returns whether the rows of the shards only need to be concatenated. */
  public boolean isStreamed() {
    return !clauses.distinct()
        && clauses.orderBy().isEmpty()
        && clauses.limit().isEmpty()
        && clauses.offset().isEmpty()
        && !isGrouped(catalog, clauses);
  }

  /** Returns the query of a shard if the result is streamed. */
  public Sql streamed() {
    return Sql.of("SELECT", items(), fromWhere());
  }

  /** Returns a query for a shard that holds rows of buckets that it does not own. */
  @SuppressWarnings("ReferenceEquality") // The caller's own TRUE must stay.
  public Sql hiding(BitSet foreign, Sql query) {
    String prefix = Jdbc.identifier(anchor.source.alias()) + ".";
    String filter = "NOT " + anchor.table().inBuckets(prefix, foreign);
    return Sql.of(query.tokens().stream().map(token -> token == OWNED ? filter : token).toArray());
  }

  private Sql items() {
    return Sql.list(
        clauses.items().stream()
            .map(item ->
                item.alias().isEmpty()
                    ? item.expression()
                    : Sql.of(item.expression(), "AS", Jdbc.identifier(item.alias())))
            .toList());
  }

  private Sql fromWhere() {
    Sql condition = where.isEmpty() ? where : Sql.of("AND (", where, ")");
    return Sql.of("FROM", clauses.from(), "WHERE", OWNED, condition);
  }

  /** Returns the two steps. The first call asks PostgreSQL for names, types and collations. */
  public Merge merge(Parameters parameters, Database database, long maxBytes) throws SQLException {
    String types = parameters.types();
    Merge merge = merges.get(types);
    if (merge == null) {
      merge = build(database, maxBytes);
      if (merges.size() < MAX_MERGES) {
        merges.put(types, merge);
      }
    }
    return merge;
  }

  private Merge build(Database database, long maxBytes) throws SQLException {
    List<String> labels = labels(database);
    List<Sql> hidden = new ArrayList<>();
    List<String> order = new ArrayList<>();
    for (Block.Order item : clauses.orderBy()) {
      Sql expression = item.expression();
      int position = Grouping.ordinal(expression);
      if (expression.size() == 1 && expression.at(0).isName()) {
        position = labels.indexOf(expression.at(0).name()) + 1;
      }
      if (position == 0) {
        hidden.add(expression);
        position = labels.size() + hidden.size();
      }
      order.add(position + " " + item.direction());
    }
    String select = clauses.distinct() ? "SELECT DISTINCT" : "SELECT";
    int width = labels.size() + hidden.size();
    Partials partials;
    Sql merged;
    if (isGrouped(catalog, clauses)) {
      Grouping grouping = new Grouping(catalog, clauses, sources, hidden);
      grouping.requireConstantInGroups(fromWhere(), database);
      partials = Partials.describe(grouping.partial(fromWhere()), grouping.width(), database);
      merged = grouping.merged(select, partials);
    } else {
      Sql partial = Sql.of(select, items(), Sql.list(hidden).after(","), fromWhere(), top(order));
      partials = Partials.describe(partial, width, database);
      merged =
          Sql.of(
              select,
              Sql.list(IntStream.range(0, width).mapToObj(partials::value).toList()),
              partials.from());
    }
    List<String> output = new ArrayList<>();
    for (String label : labels) {
      output.add("m.c" + (output.size() + 1) + " AS " + Jdbc.identifier(label));
    }
    Sql last =
        Sql.of(
            "SELECT",
            Sql.list(output),
            "FROM (",
            merged,
            ") m" + Partials.columnList(width),
            Sql.list(order.stream().map(item -> "m.c" + item).toList()).after("ORDER BY"),
            clauses.limit().after("LIMIT"),
            clauses.offset().after("OFFSET"));
    return new Merge(partials.query(maxBytes), partials.width(), last);
  }

  /** Any shard may have all rows up to the end of the page, so none can apply the offset. */
  private Sql top(List<String> order) {
    if (clauses.limit().isEmpty()) {
      return Sql.EMPTY;
    }
    Sql offset = clauses.offset().isEmpty() ? Sql.of(0) : clauses.offset();
    return Sql.of(
        Sql.list(order).after("ORDER BY"),
        "LIMIT least((",
        clauses.limit(),
        ")::bigint::numeric + coalesce((",
        offset,
        ")::bigint, 0), " + Long.MAX_VALUE + ")");
  }

  /** Also reports the errors that one database would report, before anything is rewritten. */
  private List<String> labels(Database database) throws SQLException {
    // A describe fails if the driver has prepared the same text before a schema change.
    Sql versioned =
        Sql.of(
            "SELECT * FROM (",
            sql,
            ") schema_" + Integer.toHexString(catalog.fingerprint().hashCode()));
    try (PreparedStatement statement = database.prepare(versioned)) {
      ResultSetMetaData columns = statement.getMetaData();
      List<String> labels = new ArrayList<>();
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        labels.add(columns.getColumnLabel(i));
      }
      return labels;
    }
  }
}

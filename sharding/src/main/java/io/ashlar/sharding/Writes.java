package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Command;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Insert;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Table;
import io.ashlar.sharding.sql.Lexer;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A batch, or a write for several shards, sorted by shard. Each shard keeps the caller's order. */
final class Writes {
  private final Execution execution;
  private final ShardMap map;

  /** The update counts of a batch; null for a single statement. */
  private final long @Nullable [] counts;

  private final Map<String, List<Part>> parts = new HashMap<>();
  private final Set<String> owners = new TreeSet<>();
  private final BitSet buckets = new BitSet();

  /** The identifiers in the statements that run on every shard. */
  private final Set<String> names = new HashSet<>();

  private int commands;
  private boolean everywhere;
  private boolean changesSchema;

  /**
   * The share of one shard in a command.
   *
   * @param rewritten an insert with only that shard's rows; null if the command runs unchanged
   * @param counted whether it adds to the update count, which copies do not
   */
  private record Part(int index, Command command, @Nullable Sql rewritten, boolean counted) {}

  Writes(Execution execution, ShardMap map, long @Nullable [] counts) {
    this.execution = execution;
    this.map = map;
    this.counts = counts;
  }

  void add(Command command, Plan plan) throws SQLException {
    if (plan.access() != Plan.Access.WRITE || plan.kind() == Plan.Kind.SESSION) {
      throw Errors.rejected(
          "A batch takes only writes and DDL", "Execute this alone: " + command.sql());
    }
    if (plan.kind() == Plan.Kind.SCHEMA && map.move() != null) {
      throw Errors.rejected(
          "DDL is not replicated while buckets move", "Wait, or call Rebalancer.recover()");
    }
    Route route = Route.of(plan, command.parameters(), map);
    boolean copied = plan.isEverywhere();
    everywhere |= copied;
    if (copied) {
      Lexer.lex(command.sql()).tokens().stream()
          .filter(Token::isName)
          .map(Token::name)
          .forEach(names::add);
    }
    changesSchema |= plan.kind() == Plan.Kind.SCHEMA;
    buckets.or(route.buckets());
    if (!copied) {
      owners.addAll(route.shards());
    }
    Map<String, Sql> inserts =
        copied || route.shards().size() == 1
            ? Map.of()
            : split(requireNonNull(plan.insert()), command);
    for (String shard : route.shards()) {
      parts
          .computeIfAbsent(shard, name -> new ArrayList<>())
          .add(
              new Part(commands, command, inserts.get(shard), !copied || shard.equals(map.home())));
    }
    commands++;
    if (owners.size() > 1 && (execution.wantsKeys() || (!inserts.isEmpty() && returnsRows(plan)))) {
      throw Errors.rejected(
          "RETURNING and generated keys of rows on several shards would lose their order",
          "Insert the rows one by one");
    }
  }

  private static boolean returnsRows(Plan plan) {
    return requireNonNull(plan.insert()).tail().has("returning");
  }

  private Map<String, Sql> split(Insert insert, Command command) throws SQLException {
    Map<String, List<Sql>> rows = new HashMap<>();
    for (int row = 0; row < insert.rows().size(); row++) {
      String owner = map.owners().get(insert.bucket(row, command.parameters()));
      rows.computeIfAbsent(owner, name -> new ArrayList<>()).add(insert.rows().get(row));
    }
    Map<String, Sql> statements = new HashMap<>();
    rows.forEach((shard, own) -> statements.put(shard, insert.with(own)));
    return statements;
  }

  /** Returns the shards in one global order, so that such writes cannot deadlock across shards. */
  List<String> shards() {
    return map.shards().stream().filter(parts::containsKey).toList();
  }

  /** Returns the shards that get rows which no other shard gets. */
  Set<String> owners() {
    return owners;
  }

  BitSet buckets() {
    return buckets;
  }

  boolean isEverywhere() {
    return everywhere;
  }

  /** Returns the copied tables that these statements may change. */
  List<Table> copiedTables(Catalog catalog) {
    return names.stream()
        .map(catalog.tables()::get)
        .filter(table -> table != null && table.isCopied())
        .toList();
  }

  boolean changesSchema() {
    return changesSchema;
  }

  /** Returns whether a newer map would have sent something elsewhere. */
  boolean isMisroutedIn(ShardMap newer) {
    return (everywhere && !newer.shards().equals(map.shards()))
        || (changesSchema && newer.move() != null)
        || buckets.stream().anyMatch(b -> !newer.owners().get(b).equals(map.owners().get(b)));
  }

  /** Runs the parts, and returns the result of the first shard with the total count. */
  Result run(ShardSession session) throws SQLException {
    long[] totals = counts == null ? new long[1] : counts;
    Arrays.fill(totals, 0);
    Result first = null;
    for (String shard : shards()) {
      List<Part> own = requireNonNull(parts.get(shard));
      int start = 0;
      while (start < own.size()) {
        int end = start + 1;
        while (end < own.size()
            && own.get(start).rewritten() == null
            && own.get(end).rewritten() == null) {
          end++;
        }
        Result result = run(session.on(shard), own.subList(start, end), totals);
        first = first == null ? result : first;
        start = end;
      }
    }
    requireNonNull(first);
    return new Result(
        first.statement(), first.rows(), counts == null && first.rows() == null ? totals[0] : -1);
  }

  private Result run(Connection connection, List<Part> group, long[] totals) throws SQLException {
    Part part = group.get(0);
    Sql sql = part.rewritten();
    Result result;
    if (sql != null) {
      PreparedStatement statement =
          execution.prepare(
              connection, sql.toString(), sql.parameters(), part.command().parameters());
      statement.execute();
      result = Result.of(statement);
    } else if (counts == null) {
      result = execution.run(connection, part.command());
    } else {
      return execution.runBatch(
          connection,
          group.stream().map(Part::command).toList(),
          each ->
              IntStream.range(0, each.length).forEach(i -> count(group.get(i), each[i], totals)));
    }
    count(part, result.count(), totals);
    return result;
  }

  private static void count(Part part, long count, long[] totals) {
    if (part.counted()) {
      boolean unknown = count < 0 || totals[part.index()] < 0;
      totals[part.index()] = unknown ? Statement.SUCCESS_NO_INFO : totals[part.index()] + count;
    }
  }
}

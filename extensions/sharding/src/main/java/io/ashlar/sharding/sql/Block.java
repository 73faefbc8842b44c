package io.ashlar.sharding.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One {@code SELECT}, {@code UPDATE} or {@code DELETE}, without its subqueries.
 *
 * @param sources what it reads; the first is the target of a write
 * @param clauses the further clauses of a {@code SELECT}; null for a write
 */
public record Block(List<Source> sources, Sql where, @Nullable Clauses clauses) {
  /** How a source is joined to those before it. */
  public enum Join {
    /** The first source, or one after a comma. */
    FIRST,
    INNER,
    LEFT,
    /** {@code RIGHT} or {@code FULL}, which make the earlier sources nullable. */
    OUTER
  }

  /**
   * An item of {@code FROM}.
   *
   * @param table the name without schema, or empty for a subquery or a function
   * @param renamed whether the alias renames the columns
   */
  public record Source(
      String table,
      String alias,
      boolean renamed,
      Join join,
      Sql on,
      List<String> using,
      Sql text) {}

  /** An item of the select list; the alias may be empty. */
  public record Item(Sql expression, String alias) {}

  /** An item of {@code ORDER BY}, and its direction, such as {@code DESC NULLS LAST}. */
  public record Order(Sql expression, String direction) {}

  /** The clauses of a {@code SELECT}. Missing ones are empty. */
  public record Clauses(
      boolean distinct,
      List<Item> items,
      Sql from,
      List<Sql> groupBy,
      Sql having,
      List<Order> orderBy,
      Sql limit,
      Sql offset) {}
}

package io.ashlar.sharding.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A parsed query. Its names are tokens, so that a later rejection can give their position. */
record Select(
    List<Item> items,
    Token table,
    List<Test> tests,
    List<Token> groups,
    List<Order> order,
    @Nullable Value limit) {

  /**
   * An entry of the select list.
   *
   * @param aggregate the function in lower case, or null for a plain column
   * @param column null for {@code count(*)}
   */
  record Item(@Nullable String aggregate, @Nullable Token column) {}

  /** A condition. The value is null unless the operator has an operand. */
  record Test(Token column, Operator operator, @Nullable Value value) {}

  record Order(Token column, boolean isDescending) {}

  /** The forms of a test, each with its SQL before and after the operand. */
  enum Operator {
    EQUAL(" = ", ""),
    NOT_EQUAL(" <> ", ""),
    LESS(" < ", ""),
    AT_MOST(" <= ", ""),
    GREATER(" > ", ""),
    AT_LEAST(" >= ", ""),
    CONTAINS(" @> ", ""),
    ANY(" = ANY(", ")"),
    LIKE(" LIKE ", ""),
    NOT_LIKE(" NOT LIKE ", ""),
    IS_NULL(" IS NULL", ""),
    IS_NOT_NULL(" IS NOT NULL", ""),
    TRUE(" = true", ""),
    FALSE(" = false", "");

    final String before;
    final String after;

    Operator(String before, String after) {
      this.before = before;
      this.after = after;
    }
  }

  /** Returns whether each row of the result stands for a group of rows. */
  boolean isAggregated() {
    return !groups.isEmpty() || items.stream().anyMatch(item -> item.aggregate() != null);
  }
}

package io.ashlar.sharding.sql;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.sql.Select.Item;
import io.ashlar.sharding.sql.Select.Operator;
import io.ashlar.sharding.sql.Select.Order;
import io.ashlar.sharding.sql.Select.Test;
import io.ashlar.sharding.sql.Token.Kind;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A recursive-descent parser for the grammar in the documentation of {@code ShardedDatabase}, with
 * one method for each rule. It needs no database. Not thread-safe.
 */
final class Parser {
  private static final Set<String> AGGREGATES = Set.of("count", "sum", "min", "max", "avg");

  private static final Map<String, Operator> COMPARISONS =
      Map.of(
          "=", Operator.EQUAL,
          "<>", Operator.NOT_EQUAL,
          "<", Operator.LESS,
          "<=", Operator.AT_MOST,
          ">", Operator.GREATER,
          ">=", Operator.AT_LEAST,
          "@>", Operator.CONTAINS);

  /** Words that PostgreSQL would read as a clause or a value, even if a column has that name. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "select|all|distinct|from|only|where|and|not|group|order|limit|true|false|null|user"
              + "|(current|session|system)_user|current_(role|catalog|schema|date|time|timestamp)"
              + "|localtime|localtimestamp");

  private final List<Token> tokens;
  private final List<@Nullable Object> parameters;
  private int next;
  private int placeholders;

  private interface Rule<T> {
    T parse() throws SQLException;
  }

  Parser(String sql, List<@Nullable Object> parameters) {
    tokens = Token.split(sql);
    this.parameters = parameters;
  }

  Select select() throws SQLException {
    expect("select");
    List<Item> items = list(this::item, ",");
    expect("from");
    Token table = name();
    List<Test> tests = accept("where") ? list(this::test, "and") : List.of();
    List<Token> groups = accept("group", "by") ? list(this::name, ",") : List.of();
    List<Order> order = accept("order", "by") ? list(this::order, ",") : List.of();
    Value limit = accept("limit") ? value() : null;
    end();
    Select select = new Select(items, table, tests, groups, order, limit);
    if (select.isAggregated()) {
      checkGroups(select);
    }
    return select;
  }

  Insert insert() throws SQLException {
    expect("insert");
    expect("into");
    Token table = name();
    expect("(");
    List<Token> columns = list(this::name, ",");
    expect(")");
    expect("values");
    expect("(");
    List<Value> values = list(this::value, ",");
    if (values.size() != columns.size() && peek().is(")")) {
      throw peek().reject("%s columns have %s values".formatted(columns.size(), values.size()));
    }
    expect(")");
    end();
    return new Insert(table, columns, values);
  }

  private Item item() throws SQLException {
    Token name = name();
    if (!accept("(")) {
      return new Item(null, name);
    }
    if (!AGGREGATES.contains(name.text())) {
      throw name.reject("the only functions are count, sum, min, max and avg");
    }
    Token column = name.is("count") && accept("*") ? null : name();
    expect(")");
    return new Item(name.text(), column);
  }

  private Test test() throws SQLException {
    if (accept("not")) {
      return new Test(name(), Operator.FALSE, null);
    }
    Token column = name();
    if (accept("is", "null")) {
      return new Test(column, Operator.IS_NULL, null);
    } else if (accept("is", "not", "null")) {
      return new Test(column, Operator.IS_NOT_NULL, null);
    } else if (accept("like")) {
      return new Test(column, Operator.LIKE, value());
    } else if (accept("not", "like")) {
      return new Test(column, Operator.NOT_LIKE, value());
    } else if (accept("=", "any", "(")) {
      expect("?");
      expect(")");
      return new Test(column, Operator.ANY, parameter());
    }
    for (Map.Entry<String, Operator> comparison : COMPARISONS.entrySet()) {
      if (accept(comparison.getKey())) {
        return new Test(column, comparison.getValue(), value());
      }
    }
    return new Test(column, Operator.TRUE, null);
  }

  private Order order() throws SQLException {
    Token column = name();
    return new Order(column, !accept("asc") && accept("desc"));
  }

  private Value value() throws SQLException {
    if (accept("?")) {
      return parameter();
    }
    return switch (peek().kind()) {
      case INTEGER -> new Value(new BigInteger(tokens.get(next++).text()), true);
      case TEXT -> new Value(tokens.get(next++).text(), true);
      default -> throw expected("?, an integer or 'text'");
    };
  }

  /** A missing parameter is reported at the end, after any violation of the grammar. */
  private Value parameter() {
    int index = placeholders++;
    return new Value(index < parameters.size() ? parameters.get(index) : null, false);
  }

  private Token name() throws SQLException {
    Token token = peek();
    if (token.kind() != Kind.QUOTED
        && (token.kind() != Kind.WORD || RESERVED.matcher(token.text()).matches())) {
      throw expected("a name");
    }
    return tokens.get(next++);
  }

  private void end() throws SQLException {
    if (peek().kind() != Kind.END) {
      throw expected("the end of the statement");
    }
    if (placeholders != parameters.size()) {
      throw Errors.invalid(
          "The statement has %s placeholders, but %s parameters were given."
              .formatted(placeholders, parameters.size()),
          SqlStates.INVALID_PARAMETER_VALUE);
    }
  }

  private static void checkGroups(Select select) throws SQLException {
    List<Token> plain = new ArrayList<>();
    for (Order order : select.order()) {
      // PostgreSQL labels an aggregate with its function, and prefers labels to columns here.
      Token column = order.column();
      if (select.items().stream().anyMatch(item -> column.text().equals(item.aggregate()))) {
        throw column.reject("ORDER BY takes a column, not an aggregate");
      }
      plain.add(column);
    }
    select.items().stream()
        .filter(item -> item.aggregate() == null)
        .forEach(item -> plain.add(requireNonNull(item.column())));
    for (Token column : plain) {
      if (select.groups().stream().noneMatch(group -> group.text().equals(column.text()))) {
        throw column.reject(column.text() + " is not in GROUP BY");
      }
    }
  }

  private <T> List<T> list(Rule<T> element, String separator) throws SQLException {
    List<T> elements = new ArrayList<>();
    do {
      elements.add(element.parse());
    } while (accept(separator));
    return elements;
  }

  /** Consumes a sequence of keywords and symbols if all of them come next. */
  private boolean accept(String... sequence) {
    for (int i = 0; i < sequence.length; i++) {
      if (!tokens.get(next + i).is(sequence[i])) {
        return false;
      }
    }
    next += sequence.length;
    return true;
  }

  private void expect(String keyword) throws SQLException {
    if (!accept(keyword)) {
      throw expected(keyword.toUpperCase(Locale.ROOT));
    }
  }

  private Token peek() {
    return tokens.get(next);
  }

  private SQLException expected(String what) {
    String found = peek().kind() == Kind.END ? "the end" : "'" + peek().text() + "'";
    return peek().reject("expected " + what + ", but found " + found);
  }
}

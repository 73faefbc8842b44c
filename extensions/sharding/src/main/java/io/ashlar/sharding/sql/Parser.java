package io.ashlar.sharding.sql;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Token.Kind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import net.sf.jsqlparser.expression.Alias;
import net.sf.jsqlparser.parser.CCJSqlParserUtil;
import net.sf.jsqlparser.parser.ParseException;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.Statement;
import net.sf.jsqlparser.statement.delete.Delete;
import net.sf.jsqlparser.statement.select.FromItem;
import net.sf.jsqlparser.statement.select.Join;
import net.sf.jsqlparser.statement.select.OrderByElement;
import net.sf.jsqlparser.statement.select.ParenthesedFromItem;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.Select;
import net.sf.jsqlparser.statement.select.SelectItem;
import net.sf.jsqlparser.statement.select.SetOperationList;
import net.sf.jsqlparser.statement.update.Update;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clauses of one level of a statement with JSqlParser.
 *
 * <p>The parser gets placeholders instead of strings and subqueries, which keeps it fast and away
 * from PostgreSQL's lexical rules. Each clause that it returns must occur token by token in the
 * statement. So a construct that it misreads is rejected, not rewritten.
 */
public final class Parser {
  /** The parser's second mode takes exponential time in the depth of parentheses. */
  private static final int MAX_COMPLEX_DEPTH = 6;

  private static final String OPERATOR = "ashlar_operator_";
  private static final String COLLATION = "ashlar_collation_";

  private final Sql sql;
  private final List<Block> blocks = new ArrayList<>();

  private Parser(Sql sql) {
    this.sql = sql;
  }

  /** Returns the block of a statement, or one for each operand of {@code UNION} and the like. */
  public static List<Block> parse(Sql sql) throws SQLException {
    Parser parser = new Parser(sql);
    parser.statement(parser.tree());
    long selects = sql.tokens().stream().filter(token -> token.is("select")).count();
    if (selects != parser.blocks.stream().filter(block -> block.clauses() != null).count()) {
      throw unparsed("a SELECT is in an unexpected place");
    }
    return parser.blocks;
  }

  private Statement tree() throws SQLException {
    List<Token> masked = new ArrayList<>();
    for (int i = 0; i < sql.size(); i++) {
      masked.add(
          switch (sql.at(i).kind()) {
            case STRING -> Token.of(Kind.STRING, "'" + i + "'");
            case PARAMETER -> Token.of(Kind.STRING, "?" + i);
            case SUBQUERY -> Token.of(Kind.STRING, "(SELECT " + i + ")");
            default -> mask(i);
          });
    }
    String text = new Sql(masked).toString();
    try {
      try {
        return CCJSqlParserUtil.newParser(text).withAllowComplexParsing(false).Statement();
      } catch (ParseException e) {
        if (CCJSqlParserUtil.getNestingDepth(text) > MAX_COMPLEX_DEPTH) {
          throw e;
        }
        return CCJSqlParserUtil.newParser(text).withAllowComplexParsing(true).Statement();
      }
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      throw unparsed(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
  }

  /** The parser knows neither quoted collations nor the driver's escape for the operator "?". */
  private Token mask(int index) {
    Token token = sql.at(index);
    if (token.text().startsWith("??")) {
      return Token.of(Kind.STRING, "|| " + OPERATOR + index + " ||");
    }
    return sql.at(index - 1).is("collate") ? Token.of(Kind.WORD, COLLATION + index) : token;
  }

  private void statement(Statement statement) throws SQLException {
    List<Block.Source> sources = new ArrayList<>();
    if (statement instanceof PlainSelect select) {
      addSources(sources, select.getFromItem(), select.getJoins());
      blocks.add(new Block(sources, part(select.getWhere()), clauses(select)));
    } else if (statement instanceof SetOperationList operation) {
      for (Select operand : operation.getSelects()) {
        statement(operand);
      }
    } else if (statement instanceof Update update) {
      addSources(sources, update.getTable(), update.getStartJoins());
      addSources(sources, update.getFromItem(), update.getJoins());
      blocks.add(new Block(sources, part(update.getWhere()), null));
    } else if (statement instanceof Delete delete) {
      addSources(sources, delete.getTable(), null);
      for (Table table : orEmpty(delete.getUsingList())) {
        addSources(sources, table, null);
      }
      addSources(sources, null, delete.getJoins());
      blocks.add(new Block(sources, part(delete.getWhere()), null));
    } else if (!(statement instanceof Select)) { // VALUES and (SELECT) read only in subqueries.
      throw unparsed("only SELECT, INSERT, UPDATE and DELETE are routed");
    }
  }

  private void addSources(
      List<Block.Source> sources, @Nullable FromItem first, @Nullable List<Join> joins)
      throws SQLException {
    if (first != null) {
      sources.add(source(first, Block.Join.FIRST, Sql.EMPTY, List.of()));
    }
    for (Join join : orEmpty(joins)) {
      boolean needsCondition = !join.isSimple() && !join.isCross() && !join.isNatural();
      int conditions = join.getOnExpressions().size() + Math.min(1, join.getUsingColumns().size());
      if (conditions != (needsCondition ? 1 : 0)) {
        throw nestedJoin();
      }
      Block.Join kind = join.isLeft() ? Block.Join.LEFT : Block.Join.INNER;
      if (join.isSimple()) {
        kind = Block.Join.FIRST;
      } else if (join.isRight() || join.isFull()) {
        kind = Block.Join.OUTER;
      }
      List<String> using = new ArrayList<>();
      for (Object column : join.getUsingColumns()) {
        using.add(lastName(column.toString()));
      }
      Sql on = part(join.getOnExpressions().stream().findFirst().orElse(null));
      sources.add(source(join.getFromItem(), kind, on, using));
    }
  }

  private Block.Source source(FromItem item, Block.Join join, Sql on, List<String> using)
      throws SQLException {
    Sql text = part(item);
    if (item instanceof ParenthesedFromItem && !text.at(1).is("values")) {
      throw nestedJoin();
    }
    String table = item instanceof Table named ? lastName(named.getName()) : "";
    Alias alias = item.getAlias();
    return new Block.Source(
        table,
        alias == null ? table : lastName(alias.getName()),
        alias != null && alias.getAliasColumns() != null,
        join,
        on,
        using,
        text);
  }

  private Block.Clauses clauses(PlainSelect select) throws SQLException {
    List<Block.Item> items = new ArrayList<>();
    for (SelectItem<?> item : select.getSelectItems()) {
      String alias = item.getAlias() == null ? "" : lastName(item.getAlias().getName());
      items.add(new Block.Item(part(item.getExpression()), alias));
    }
    StringBuilder from = new StringBuilder(Objects.toString(select.getFromItem(), ""));
    for (Join join : orEmpty(select.getJoins())) {
      from.append(join.isSimple() ? ", " : " ").append(join);
    }
    List<Block.Order> orderBy = new ArrayList<>();
    for (OrderByElement order : orEmpty(select.getOrderByElements())) {
      String nulls = Objects.toString(order.getNullOrdering(), "").replace('_', ' ');
      String direction = (order.isAsc() ? "ASC " : "DESC ") + nulls;
      orderBy.add(new Block.Order(part(order.getExpression()).bare(), direction.strip()));
    }
    Sql limit = part(select.getLimit() == null ? null : select.getLimit().getRowCount());
    if (select.getFetch() != null) {
      Sql count = part(select.getFetch().getExpression());
      limit = count.isEmpty() ? Sql.of(1) : count;
    }
    Sql groupBy = part(select.getGroupBy()).from(2);
    return new Block.Clauses(
        select.getDistinct() != null,
        items,
        part(from),
        groupBy.split(","),
        part(select.getHaving()),
        orderBy,
        limit.at(0).is("all") ? Sql.EMPTY : limit,
        part(select.getOffset() == null ? null : select.getOffset().getOffset()));
  }

  /** Returns the tokens of the statement that a node of the tree stands for. */
  private Sql part(@Nullable Object node) throws SQLException {
    Sql printed = Lexer.lex(Objects.toString(node, ""));
    List<Token> tokens = new ArrayList<>();
    int next = 0;
    while (next < printed.size()) {
      Token token = printed.at(next++);
      if (token.is("||") && printed.at(next).name().startsWith(OPERATOR)) {
        tokens.add(original(printed.at(next).name().substring(OPERATOR.length())));
        next += 2;
        continue;
      }
      tokens.add(
          switch (token.kind()) {
            case STRING -> original(token.text().replace("'", ""));
            case PARAMETER -> original(printed.at(next++).text());
            case SUBQUERY -> original(new Sql(token.inner()).at(1).text());
            default ->
                token.name().startsWith(COLLATION)
                    ? original(token.name().substring(COLLATION.length()))
                    : token;
          });
    }
    Sql part = new Sql(tokens);
    for (int i = 0; i + part.size() <= sql.size(); i++) {
      if (sql.hasAt(i, part)) {
        return sql.slice(i, i + part.size());
      }
    }
    throw unparsed("the parser misreads " + part);
  }

  private Token original(String index) throws SQLException {
    if (!index.matches("\\d+")) {
      throw unparsed("the parser misreads a literal");
    }
    return sql.at(Integer.parseInt(index));
  }

  private static String lastName(String name) throws SQLException {
    Sql tokens = Lexer.lex(name);
    return tokens.at(tokens.size() - 1).name();
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static SQLException nestedJoin() {
    return Errors.rejected("A nested JOIN is not analyzed", "Write the joins one after another");
  }

  private static SQLException unparsed(String detail) {
    return Errors.rejected(
        "The statement cannot be parsed, so its shards are unknown: " + detail,
        "Quote names that are keywords in other databases, simplify it, or use the pool of one shard");
  }
}

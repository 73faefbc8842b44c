package io.ashlar.sharding.sql;

import io.ashlar.sharding.sql.Token.Kind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds locking clauses, such as {@code FOR UPDATE}, that cover certain relations. It works on
 * tokens, because bound connections and functions may use SQL that the parser does not know.
 * Immutable.
 */
public final class RowLocks {
  private static final Set<String> MODES = Set.of("update", "share", "no", "key");
  private static final Set<String> QUERY_STARTS = Set.of("select", "perform", "table");
  private static final Set<String> BEFORE_NAME = Set.of("only", "lateral");
  private static final List<String> AFTER_FROM =
      List.of("where", "window", "order", "limit", "offset", "fetch", "for");

  /** Spares most statements the lexer. A comment can stand between the two words. */
  private static final Pattern POSSIBLE_CLAUSE =
      Pattern.compile("(?i)\\bfor\\s*(" + String.join("|", MODES) + "|--|/\\*)");

  private final Set<String> relations;

  /** Looks for locks on the tables and views with these names, which have no schema. */
  public RowLocks(List<String> relations) {
    this.relations = Set.copyOf(relations);
  }

  /** Returns whether a locking clause begins at an index. */
  public static boolean beginsAt(Sql sql, int index) {
    return sql.at(index).is("for") && sql.at(index + 1).isAny(MODES);
  }

  /** Returns whether a script or the source of a function locks rows of one of the relations. */
  public boolean occurIn(String text) {
    if (relations.isEmpty() || !POSSIBLE_CLAUSE.matcher(text).find()) {
      return false;
    }
    String folded = Lexer.fold(text);
    if (relations.stream().noneMatch(name -> folded.contains(Lexer.fold(name)))) {
      return false;
    }
    try {
      return occurIn(Lexer.lex(text));
    } catch (SQLException unreadable) {
      return true; // It has a locking clause and names a relation, and we cannot tell more.
    }
  }

  private boolean occurIn(Sql sql) {
    int query = 0;
    boolean stringsAreCode = false;
    for (int i = 0; i < sql.size(); i++) {
      Token token = sql.at(i);
      if (token.is(";")) {
        query = i + 1;
        stringsAreCode = false;
      } else if (token.is("execute") || (token.is("do") && i == query)) {
        stringsAreCode = true;
      } else if (token.isAny(QUERY_STARTS)) {
        query = i;
      } else if ((token.kind() == Kind.SUBQUERY && occurIn(new Sql(token.inner())))
          || (token.kind() == Kind.STRING && stringsAreCode && occurIn(contentOf(token)))
          || (beginsAt(sql, i) && covers(sql.from(i + 1), sql.slice(query, i)))) {
        return true;
      }
    }
    return false;
  }

  private static String contentOf(Token string) {
    String text = string.text();
    if (text.startsWith("$")) {
      int quote = text.indexOf('$', 1) + 1;
      return text.substring(quote, text.length() - quote);
    }
    return text.substring(text.indexOf('\'') + 1, text.length() - 1).replace("''", "'");
  }

  /** A clause covers all sources of its query, unless it lists some after {@code OF}. */
  private boolean covers(Sql rest, Sql query) {
    Sql clause = rest.slice(0, Math.min(rest.find("for"), rest.find(";")));
    Sql listed = clause.from(clause.find("of") + 1);
    return sourcesOf(query).stream()
        .filter(this::isRelation)
        .anyMatch(source ->
            listed.isEmpty()
                || source.tokens().stream()
                    .filter(Token::isName)
                    .anyMatch(name ->
                        listed.tokens().stream().anyMatch(token -> token.names(name.name()))));
  }

  /** A lock on a subquery extends to the subquery's sources. */
  private boolean isRelation(Sql source) {
    int name = source.at(0).isAny(BEFORE_NAME) ? 1 : 0;
    while (source.at(name).is("(") || source.at(name + 1).is(".")) {
      name += source.at(name).is("(") ? 1 : 2;
    }
    Token token = source.at(name);
    return token.kind() == Kind.SUBQUERY
        ? sourcesOf(new Sql(token.inner())).stream().anyMatch(this::isRelation)
        : token.isName() && relations.contains(token.name());
  }

  /** Returns the items of a query's {@code FROM}, each with its alias. */
  private static List<Sql> sourcesOf(Sql query) {
    Sql head = query.slice(0, AFTER_FROM.stream().mapToInt(query::find).min().orElseThrow());
    boolean isInParentheses = head.at(0).kind() == Kind.SUBQUERY || head.at(0).is("(");
    return itemsOf(
        isInParentheses ? head : head.from(Math.min(head.find("from"), head.find("table")) + 1));
  }

  private static List<Sql> itemsOf(Sql from) {
    // The first FROM can belong to IS DISTINCT FROM in the select list, so it separates items too.
    Stream<Sql> parts = Stream.of(from);
    for (String separator : List.of(",", "join", "from", "table")) {
      parts = parts.flatMap(part -> part.split(separator).stream());
    }
    List<Sql> items = new ArrayList<>();
    for (Sql part : parts.toList()) {
      Sql item = part.slice(0, Math.min(part.find("on"), part.find("using")));
      if (item.at(0).is("(")) { // a join in parentheses
        items.addAll(itemsOf(item.slice(1, item.skip(0) - 1)));
      } else {
        items.add(item);
      }
    }
    return items;
  }
}

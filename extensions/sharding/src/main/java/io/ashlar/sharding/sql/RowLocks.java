package io.ashlar.sharding.sql;

import io.ashlar.sharding.sql.Token.Kind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds locking clauses, such as {@code FOR UPDATE}, that cover certain relations. It works on
 * tokens, because bound connections and functions may use SQL that the parser does not know.
 * Immutable.
 */
public final class RowLocks {
  private static final Set<String> MODES = Set.of("update", "share");
  private static final Set<String> QUERY_STARTS = Set.of("select", "perform", "table");
  private static final Set<String> BEFORE_NAME = Set.of("only", "lateral", "{", "oj");
  private static final List<String> AFTER_FROM =
      List.of("where", "window", "order", "limit", "offset", "fetch");

  /** Spares most statements the lexer. A comment or an escape can stand between the words. */
  private static final Pattern POSSIBLE_CLAUSE =
      Pattern.compile("(?i)for\\s*(update|share|no|key|--|/\\*|\\\\)");

  private final Set<String> relations;

  /** Creates a check for these tables and views, whose names must be unqualified. */
  public RowLocks(List<String> relations) {
    this.relations = Set.copyOf(relations);
  }

  /** Returns whether a locking clause begins at an index. */
  public static boolean beginsAt(Sql sql, int index) {
    return sql.at(index).is("for") && sql.at(lastWordOfMode(sql, index)).isAny(MODES);
  }

  /** The modes are UPDATE, NO KEY UPDATE, SHARE and KEY SHARE. */
  private static int lastWordOfMode(Sql sql, int clause) {
    return clause + (sql.at(clause + 1).is("no") ? 3 : sql.at(clause + 1).is("key") ? 2 : 1);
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
      return occurIn(nest(Lexer.lex(text)), false);
    } catch (SQLException unreadable) {
      return true; // It has a locking clause and names a relation, and we cannot tell more.
    }
  }

  private boolean occurIn(Sql sql, boolean isInsideCode) {
    int query = 0;
    // A string can reach EXECUTE through a variable, and a block or function has one as its body.
    boolean stringsAreCode = isInsideCode || sql.has("execute");
    Set<String> aliases = Set.of();
    for (int i = 0; i < sql.size(); i++) {
      Token token = sql.at(i);
      if (token.is(";")) {
        query = i + 1;
      } else if (i == query && (token.is("do") || token.is("create"))) {
        stringsAreCode = true;
      } else if (token.isAny(QUERY_STARTS)) {
        query = i;
      } else if (beginsAt(sql, i)) {
        // A query can have several clauses, and its sources end at the first one.
        aliases =
            query < i && beginsAt(sql, query) ? aliases : aliasesOfRelations(sql.slice(query, i));
        query = i;
        if (covers(sql.from(lastWordOfMode(sql, i) + 1), aliases)) {
          return true;
        }
      } else if ((token.kind() == Kind.SUBQUERY && occurIn(new Sql(token.inner()), stringsAreCode))
          || (token.kind() == Kind.STRING && stringsAreCode && occurIn(contentOf(token)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Turns everything in parentheses into one token, as the lexer does for subqueries, and quotes
   * the words that only look like the start of a clause.
   */
  private static Sql nest(Sql sql) {
    List<Token> tokens = new ArrayList<>();
    int next = 0;
    while (next < sql.size()) {
      Token before = sql.at(next - 1);
      Token token = sql.at(next);
      int end = token.is("(") ? sql.skip(next) : next + 1;
      if (token.is("(") || token.kind() == Kind.SUBQUERY) {
        Sql inner = token.is("(") ? sql.slice(next + 1, end - 1) : new Sql(token.inner());
        tokens.add(new Token(Kind.SUBQUERY, "", "", 0, nest(inner).tokens()));
      } else if (token.kind() == Kind.WORD
          && (before.is(".")
              || (before.is("as") && !token.isAny(QUERY_STARTS))
              || (before.is("distinct") && token.is("from")))) {
        tokens.add(Token.of(Kind.QUOTED, token.name()));
      } else {
        tokens.add(token);
      }
      next = end;
    }
    return new Sql(tokens);
  }

  private static String contentOf(Token string) {
    String text = string.text();
    if (text.startsWith("$")) {
      int quote = text.indexOf('$', 1) + 1;
      return text.substring(quote, text.length() - quote);
    }
    String content = text.substring(text.indexOf('\'') + 1, text.length() - 1).replace("''", "'");
    return text.startsWith("'") ? content : content.replaceAll("\\\\[nrt]", " ");
  }

  /** A clause covers all sources of its query, unless it lists some after {@code OF}. */
  private static boolean covers(Sql afterMode, Set<String> aliases) {
    if (!afterMode.at(0).is("of")) {
      return !aliases.isEmpty();
    }
    List<String> listed = new ArrayList<>();
    for (int i = 0; i == 0 || afterMode.at(i).is(","); i += 2) {
      listed.add(afterMode.at(i + 1).name());
    }
    return !Collections.disjoint(aliases, listed);
  }

  /** Returns the names by which a query reads the relations, also through a subquery or a join. */
  private Set<String> aliasesOfRelations(Sql query) {
    Set<String> aliases = new HashSet<>();
    for (Sql joins : sourcesOf(query).split(",")) {
      for (Sql join : joins.split("join")) {
        Sql source = join.slice(0, Math.min(join.find("on"), join.find("using")));
        Token first = withoutPrefixes(source).at(0);
        Set<String> inner =
            first.kind() == Kind.SUBQUERY ? aliasesOfRelations(new Sql(first.inner())) : Set.of();
        if (!inner.isEmpty() || (first.isName() && relations.contains(first.name()))) {
          aliases.addAll(inner);
          source.tokens().forEach(token -> aliases.add(token.name()));
        }
      }
    }
    return aliases;
  }

  private static Sql withoutPrefixes(Sql source) {
    Sql rest = source;
    while (rest.at(0).isAny(BEFORE_NAME) || rest.at(1).is(".")) {
      rest = rest.from(rest.at(1).is(".") ? 2 : 1);
    }
    return rest;
  }

  /** Returns what follows {@code FROM}, or else a join or a query that stands in parentheses. */
  private static Sql sourcesOf(Sql query) {
    Sql head = query.slice(0, AFTER_FROM.stream().mapToInt(query::find).min().orElseThrow());
    int from = Math.min(head.find("from"), head.find("table"));
    if (from < head.size() || head.at(0).isAny(QUERY_STARTS)) {
      return head.from(from + 1);
    }
    return head.has("join") || head.isEmpty() ? head : head.from(head.size() - 1);
  }
}

package io.ashlar.sharding.sql;

import io.ashlar.sharding.sql.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A statement or a part of one. Rewriting copies tokens, so it cannot change their meaning. */
public record Sql(List<Token> tokens) {
  /** No tokens, as in a missing clause. */
  public static final Sql EMPTY = new Sql(List.of());

  private static final Token NONE = Token.of(Kind.SYMBOL, "");
  private static final Set<String> OPENING = Set.of("(", "[", "case");
  private static final Set<String> CLOSING = Set.of(")", "]", "end");

  /** Concatenates SQL, tokens and strings. A string is emitted as it is. */
  public static Sql of(Object... parts) {
    List<Token> tokens = new ArrayList<>();
    for (Object part : parts) {
      if (part instanceof Sql sql) {
        tokens.addAll(sql.tokens);
      } else {
        tokens.add(part instanceof Token token ? token : Token.of(Kind.SYMBOL, part.toString()));
      }
    }
    return new Sql(tokens);
  }

  /** Concatenates parts with commas. */
  public static Sql list(List<?> parts) {
    return of(parts.stream().flatMap(part -> Stream.of(",", part)).skip(1).toArray());
  }

  /** Returns this after a keyword, or nothing if this is empty. */
  public Sql after(String keyword) {
    return isEmpty() ? this : of(keyword, this);
  }

  public boolean isEmpty() {
    return tokens.isEmpty();
  }

  public int size() {
    return tokens.size();
  }

  /** Returns a token, or one that matches nothing if the index is outside. */
  public Token at(int index) {
    return index >= 0 && index < size() ? tokens.get(index) : NONE;
  }

  public Sql slice(int from, int to) {
    return new Sql(tokens.subList(Math.min(from, to), to));
  }

  public Sql from(int index) {
    return slice(index, size());
  }

  /** Returns whether a keyword occurs outside of subqueries. */
  public boolean has(String word) {
    return tokens.stream().anyMatch(token -> token.is(word));
  }

  /** Returns the index after a token, or after the brackets or {@code CASE} that it opens. */
  public int skip(int index) {
    int depth = 0;
    int next = index;
    do {
      if (!at(next - 1).is(".") && !at(next - 1).is("as")) { // t.end is a column
        depth += at(next).isAny(OPENING) ? 1 : at(next).isAny(CLOSING) ? -1 : 0;
      } else if (at(next).is("(")) {
        depth++;
      }
      next++;
    } while (depth > 0 && next < size());
    return next;
  }

  /** Returns the index of a keyword outside of all brackets, or the size. */
  public int find(String word) {
    int index = 0;
    while (index < size() && !(at(index).is(word) && !at(index - 1).is("."))) {
      index = skip(index);
    }
    return index;
  }

  /** Splits at a keyword or symbol outside of all brackets. */
  public List<Sql> split(String separator) {
    List<Sql> parts = new ArrayList<>();
    for (Sql rest = this; !rest.isEmpty(); ) {
      int end = rest.find(separator);
      parts.add(rest.slice(0, end));
      rest = rest.from(end + 1);
    }
    return parts;
  }

  /** Returns this without parentheses around all of it, unless they make it a row. */
  public Sql bare() {
    if (!at(0).is("(") || skip(0) != size()) {
      return this;
    }
    Sql inner = slice(1, size() - 1);
    return inner.find(",") == inner.size() ? inner.bare() : this;
  }

  /** Returns conditions that must all hold for this condition to hold. */
  public List<Sql> conjuncts() {
    Sql condition = bare();
    if (condition.find("or") < condition.size()) {
      return List.of();
    }
    List<Sql> parts = condition.split("and");
    if (parts.size() == 1) {
      return parts;
    }
    List<Sql> conjuncts = new ArrayList<>();
    boolean isUpperBound = false;
    for (Sql part : parts) {
      if (!isUpperBound) {
        conjuncts.addAll(part.conjuncts());
      }
      isUpperBound = part.find("between") < part.size();
    }
    return conjuncts;
  }

  /** Returns the subqueries of this level. */
  public List<Token> subqueries() {
    return tokens.stream().filter(token -> token.kind() == Kind.SUBQUERY).toList();
  }

  /** Returns the tokens of all levels, with parentheses around subqueries. */
  public Sql flat() {
    List<Token> all = new ArrayList<>();
    for (Token token : tokens) {
      if (token.kind() == Kind.SUBQUERY) {
        all.addAll(of("(", new Sql(token.inner()).flat(), ")").tokens);
      } else {
        all.add(token);
      }
    }
    return new Sql(all);
  }

  /** Returns whether the tokens at an index are those of other SQL. */
  public boolean hasAt(int index, Sql other) {
    for (int i = 0; i < other.size(); i++) {
      if (!at(index + i).matches(other.at(i))) {
        return false;
      }
    }
    return true;
  }

  /** Returns for each placeholder the caller's parameter, or 0 if it has none. */
  public List<Integer> parameters() {
    return flat().tokens.stream()
        .filter(token -> token.kind() == Kind.PARAMETER)
        .map(Token::index)
        .toList();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    Token last = NONE;
    for (Token token : flat().tokens) {
      boolean joined =
          text.length() == 0
              || last.is("(")
              || last.is(".")
              || token.is(")")
              || token.is(",")
              || (token.is(".") && last.kind() != Kind.NUMBER)
              || (token.is("(") && last.isName());
      text.append(joined ? "" : " ").append(token.text());
      last = token;
    }
    return text.toString();
  }
}

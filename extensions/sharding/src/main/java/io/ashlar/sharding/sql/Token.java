package io.ashlar.sharding.sql;

import java.util.List;
import java.util.Set;

/**
 * A token of PostgreSQL's SQL. A subquery in parentheses is one token, so that a scan of a clause
 * sees only its own level.
 *
 * @param text as written
 * @param name of a word, in lower case; of a quoted identifier, without quotes; else the text
 * @param index of a parameter, counted from 1; else 0
 * @param inner the tokens of a subquery, without its parentheses
 */
public record Token(Kind kind, String text, String name, int index, List<Token> inner) {
  /** The lexical classes. */
  public enum Kind {
    WORD,
    QUOTED,
    STRING,
    NUMBER,
    PARAMETER,
    SYMBOL,
    SUBQUERY
  }

  /** Returns a token that is its own name. */
  public static Token of(Kind kind, String text) {
    return new Token(kind, text, text, 0, List.of());
  }

  /** Returns whether this is a keyword, given in lower case, or a symbol. */
  public boolean is(String word) {
    return (kind == Kind.WORD || kind == Kind.SYMBOL) && name.equals(word);
  }

  /** Returns whether this is one of some keywords or symbols. */
  public boolean isAny(Set<String> words) {
    return (kind == Kind.WORD || kind == Kind.SYMBOL) && words.contains(name);
  }

  /** Returns whether this can be an identifier. */
  public boolean isName() {
    return kind == Kind.WORD || kind == Kind.QUOTED;
  }

  /** Returns whether this is a certain identifier. */
  public boolean names(String identifier) {
    return isName() && name.equals(identifier);
  }

  /** Returns whether PostgreSQL reads both tokens alike. */
  boolean matches(Token other) {
    return kind == other.kind
        && name.equals(other.name)
        && index == other.index
        && inner.equals(other.inner);
  }
}

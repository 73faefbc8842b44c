package io.ashlar.sharding.sql;

import io.ashlar.sharding.jdbc.Errors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A word, value or symbol of a statement.
 *
 * @param text without quotes; a word is folded to lower case
 * @param position counts characters from 1, as PostgreSQL does in its errors
 */
record Token(Kind kind, String text, int position) {
  /** The kinds of tokens. Each but the last is also a named group of the pattern. */
  enum Kind {
    WORD,
    QUOTED,
    INTEGER,
    TEXT,
    SYMBOL,
    END
  }

  /** Any other character is a symbol, so that the parser can say what it expected instead. */
  private static final Pattern PATTERN =
      Pattern.compile(
          """
          (?<WORD>[\\p{L}_][\\p{L}\\d_$]*+)
          | "(?<QUOTED>(?:[^"]++|"")++)"
          | (?<INTEGER>-?\\d++)(?![\\p{L}_.])
          | '(?<TEXT>(?:[^']++|'')*+)'
          | (?<SYMBOL><>|<=|>=|@>|\\S)
          """,
          Pattern.COMMENTS);

  /** Splits a statement. The last token is {@link Kind#END}. */
  static List<Token> split(String sql) {
    List<Token> tokens = new ArrayList<>();
    for (Matcher match = PATTERN.matcher(sql); match.find(); ) {
      for (Kind kind : Kind.values()) {
        String source = match.group(kind.name());
        if (source != null) {
          tokens.add(new Token(kind, textOf(kind, source), match.start() + 1));
          break;
        }
      }
    }
    tokens.add(new Token(Kind.END, "", sql.length() + 1));
    return tokens;
  }

  private static String textOf(Kind kind, String source) {
    return switch (kind) {
      case WORD -> fold(source);
      case QUOTED -> source.replace("\"\"", "\"");
      case TEXT -> source.replace("''", "'");
      default -> source;
    };
  }

  /** Converts a word to lower case as PostgreSQL does, which changes only ASCII letters. */
  private static String fold(String word) {
    StringBuilder folded = new StringBuilder();
    word.chars().forEach(c -> folded.append((char) (c < 128 ? Character.toLowerCase(c) : c)));
    return folded.toString();
  }

  /** Returns whether this is a certain keyword, given in lower case, or symbol. */
  boolean is(String expected) {
    return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equals(expected);
  }

  /** Returns the rejection of the statement because of this token. */
  SQLException reject(String problem) {
    return Errors.rejected(
        "At position " + position + ": " + problem,
        "Use transaction(key, ...) for other SQL, which then sees only the shard of that key");
  }
}

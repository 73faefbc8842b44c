package io.ashlar.sharding.sql;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Token.Kind;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits SQL as PostgreSQL and its driver do. JSqlParser's lexer serves many dialects, and differs
 * in nested comments, dollar quotes and escapes. A router that takes a string for code, or code for
 * a comment, picks the wrong shard.
 */
public final class Lexer {
  private static final String OPERATORS = "+-*/<>=~!@#%^&|`";
  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$([\\p{L}_][\\p{L}\\d_]*)?\\$");
  private static final Pattern NUMBER =
      Pattern.compile(
          "0[xob][\\da-f_]+|(\\d[\\d_]*\\.?[\\d_]*|\\.\\d+)(e[+-]?\\d+)?",
          Pattern.CASE_INSENSITIVE);
  private static final int MAX_DEPTH = 100;

  private final String sql;
  private final List<Token> tokens = new ArrayList<>();
  private final Deque<Integer> open = new ArrayDeque<>();
  private int position;
  private int parameters;

  private Lexer(String sql) {
    this.sql = sql;
  }

  /** Returns the tokens of SQL, without its comments. */
  public static Sql lex(String sql) throws SQLException {
    Lexer lexer = new Lexer(sql);
    while (lexer.position < sql.length()) {
      lexer.next();
    }
    if (!lexer.open.isEmpty()) {
      throw syntax("a parenthesis is not closed");
    }
    return new Sql(lexer.tokens);
  }

  /** Returns an unquoted name in lower case. PostgreSQL folds only ASCII letters. */
  public static String fold(String word) {
    char[] letters = word.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      letters[i] = letters[i] < 128 ? Character.toLowerCase(letters[i]) : letters[i];
    }
    return new String(letters);
  }

  private void next() throws SQLException {
    int start = position;
    char c = sql.charAt(start);
    if (c <= ' ') {
      position++;
    } else if (at("--")) {
      while (position < sql.length() && !at("\n") && !at("\r")) {
        position++;
      }
    } else if (at("/*")) {
      skipComment();
    } else if (c == '\'') {
      skipQuoted('\'', false);
      add(Kind.STRING, start);
    } else if (c == '"') {
      skipQuoted('"', false);
      String name = sql.substring(start + 1, position - 1).replace("\"\"", "\"");
      tokens.add(new Token(Kind.QUOTED, sql.substring(start, position), name, 0, List.of()));
    } else if (isLetter(c)) {
      word();
    } else if ((Character.isDigit(c) || c == '.') && skip(NUMBER)) {
      add(Kind.NUMBER, start);
    } else if (c == '$' && skip(DOLLAR_QUOTE)) {
      String quote = sql.substring(start, position);
      int end = sql.indexOf(quote, position);
      if (end < 0) {
        throw syntax("a dollar quote is not closed");
      }
      position = end + quote.length();
      add(Kind.STRING, start);
    } else {
      symbol(c);
    }
  }

  private void word() throws SQLException {
    int start = position;
    while (position < sql.length()
        && (isLetter(sql.charAt(position)) || Character.isDigit(sql.charAt(position)) || at("$"))) {
      position++;
    }
    String word = fold(sql.substring(start, position));
    if (word.equals("u") && (at("&'") || at("&\""))) {
      throw Errors.rejected("Unicode escapes with U& are not parsed", "Write the characters");
    }
    if (at("'") && word.length() == 1 && "ebxn".contains(word)) {
      skipQuoted('\'', word.equals("e"));
      add(Kind.STRING, start);
    } else {
      tokens.add(new Token(Kind.WORD, sql.substring(start, position), word, 0, List.of()));
    }
  }

  private void symbol(char c) throws SQLException {
    int start = position;
    if (c == '?' && !at("??")) {
      position++;
      tokens.add(new Token(Kind.PARAMETER, "?", "?", ++parameters, List.of()));
      return;
    }
    position += at("::") || at("??") ? 2 : 1;
    if (c == '?' || OPERATORS.indexOf(c) >= 0) {
      while (position < sql.length()
          && OPERATORS.indexOf(sql.charAt(position)) >= 0
          && !at("--")
          && !at("/*")) {
        position++;
      }
      // "=-1" is "=" and "-1", unless the operator has a character that standard SQL lacks.
      while (position - start > 1 && sql.substring(start, position).matches("[-+*/<>=]*[-+]")) {
        position--;
      }
    }
    add(Kind.SYMBOL, start);
    if (c == '(') {
      open.push(tokens.size() - 1);
      if (open.size() > MAX_DEPTH) {
        throw Errors.rejected("More than " + MAX_DEPTH + " parentheses are nested", "Flatten them");
      }
    } else if (c == ')') {
      closeParenthesis();
    }
  }

  private void closeParenthesis() throws SQLException {
    if (open.isEmpty()) {
      throw syntax("a parenthesis is not opened");
    }
    List<Token> group = tokens.subList(open.pop(), tokens.size());
    if (group.get(1).is("select") || group.get(1).is("with")) {
      List<Token> inner = List.copyOf(group.subList(1, group.size() - 1));
      group.clear();
      tokens.add(new Token(Kind.SUBQUERY, "", "", 0, inner));
    }
  }

  private void skipComment() throws SQLException {
    int depth = 0;
    do {
      if (position >= sql.length()) {
        throw syntax("a comment is not closed");
      }
      int change = at("/*") ? 1 : at("*/") ? -1 : 0;
      depth += change;
      position += change == 0 ? 1 : 2;
    } while (depth > 0);
  }

  private void skipQuoted(char quote, boolean backslashes) throws SQLException {
    position++;
    while (position < sql.length()) {
      char c = sql.charAt(position++);
      if ((backslashes && c == '\\') || (c == quote && at(String.valueOf(quote)))) {
        position++;
      } else if (c == quote) {
        return;
      }
    }
    throw syntax("a quote is not closed");
  }

  private boolean skip(Pattern pattern) {
    Matcher matcher = pattern.matcher(sql).region(position, sql.length());
    boolean found = matcher.lookingAt();
    position = found ? matcher.end() : position;
    return found;
  }

  private boolean at(String text) {
    return sql.startsWith(text, position);
  }

  private void add(Kind kind, int start) {
    tokens.add(Token.of(kind, sql.substring(start, position)));
  }

  private static boolean isLetter(char c) {
    return c == '_' || c >= 128 || Character.isLetter(c);
  }

  private static SQLException syntax(String problem) {
    return Errors.invalid("Syntax error: " + problem, "42601");
  }
}

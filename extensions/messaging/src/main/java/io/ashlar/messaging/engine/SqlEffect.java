package io.ashlar.messaging.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The effect of a string of SQL on its transaction, as far as its keywords show. */
enum SqlEffect {
  NONE,

  /** It may leave state that lasts until the commit, such as {@code SET LOCAL}. */
  LOCAL_STATE,

  /** It commits or rolls back. */
  ENDS_TRANSACTION;

  private static final Set<String> ENDING = Set.of("commit", "end", "abort");
  private static final Set<String> SETTING = Set.of("set", "reset", "do");
  private static final String SEPARATOR = ";";

  /** Returns the strongest effect among the statements of a string. */
  static SqlEffect of(String sql) {
    List<String> words = words(sql);
    SqlEffect strongest = NONE;
    int start = 0;
    for (int end = 0; end < words.size(); end++) {
      if (words.get(end).equals(SEPARATOR)) {
        SqlEffect effect = start == end ? NONE : of(words.subList(start, end), words);
        strongest = effect.compareTo(strongest) > 0 ? effect : strongest;
        start = end + 1;
      }
    }
    return strongest;
  }

  private static SqlEffect of(List<String> statement, List<String> all) {
    String first = statement.get(0);
    if (first.equals("end") && all.contains("atomic")) {
      return NONE; // It closes the body of a function.
    }
    if (ENDING.contains(first)
        || (first.equals("rollback") && !statement.contains("to"))
        || (first.equals("prepare") && statement.indexOf("transaction") == 1)) {
      return ENDS_TRANSACTION;
    }
    boolean createsTemporary =
        first.equals("create") && (statement.contains("temp") || statement.contains("temporary"));
    return SETTING.contains(first) || createsTemporary || statement.contains("set_config")
        ? LOCAL_STATE
        : NONE;
  }

  /** Returns the words outside quotes and comments, with a separator after each statement. */
  private static List<String> words(String sql) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < sql.length()) {
      char next = sql.charAt(at);
      if (Character.isLetter(next) || next == '_') {
        int end = endOfWord(sql, at, "_$");
        String word = sql.substring(at, end).toLowerCase(Locale.ROOT);
        words.add(word);
        at = word.equals("e") && sql.startsWith("'", end) ? endOfEscapeString(sql, end + 1) : end;
      } else {
        if (next == ';') {
          words.add(SEPARATOR);
        }
        at = skip(sql, at);
      }
    }
    words.add(SEPARATOR);
    return words;
  }

  /** Returns the end of the quote, comment or single character at an index. */
  private static int skip(String sql, int at) {
    return switch (sql.charAt(at)) {
      case '\'' -> after(sql, "'", at + 1);
      case '"' -> after(sql, "\"", at + 1);
      case '-' -> sql.startsWith("--", at) ? after(sql, "\n", at) : at + 1;
      case '/' -> sql.startsWith("/*", at) ? endOfComment(sql, at + 2) : at + 1;
      case '$' -> {
        int tagEnd = endOfWord(sql, at + 1, "_");
        yield sql.startsWith("$", tagEnd)
            ? after(sql, sql.substring(at, tagEnd + 1), tagEnd + 1)
            : tagEnd;
      }
      default -> at + 1;
    };
  }

  private static int endOfWord(String sql, int from, String symbols) {
    int at = from;
    while (at < sql.length()
        && (Character.isLetterOrDigit(sql.charAt(at)) || symbols.indexOf(sql.charAt(at)) >= 0)) {
      at++;
    }
    return at;
  }

  private static int endOfEscapeString(String sql, int from) {
    int at = from;
    while (at < sql.length() && (sql.charAt(at) != '\'' || sql.startsWith("''", at))) {
      at += sql.charAt(at) == '\\' || sql.charAt(at) == '\'' ? 2 : 1;
    }
    return at + 1;
  }

  /** PostgreSQL's comments nest. */
  private static int endOfComment(String sql, int from) {
    int at = from;
    for (int depth = 1; depth > 0 && at < sql.length(); ) {
      int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
      depth += change;
      at += change == 0 ? 1 : 2;
    }
    return at;
  }

  private static int after(String sql, String delimiter, int from) {
    int found = sql.indexOf(delimiter, from);
    return found < 0 ? sql.length() : found + delimiter.length();
  }
}

package io.ashlar.conventions;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Checks that every row of a Markdown file's tables names tests that exist.
 *
 * <p>Use it for a page that lists failure modes next to the tests that cover them. A test is named
 * by its class, which ends in {@code Test}, and its method: {@code `QueueTest.keepsOrder`}.
 *
 * <pre>{@code
 * @Test
 * void eachTrapHasATest() {
 *   TestedTraps.assertTested("docs/operations.md", "src/test/java");
 * }
 * }</pre>
 */
public final class TestedTraps {
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)\\.(\\w+)`");

  private TestedTraps() {}

  /**
   * Asserts that each row names at least one test, and only tests that exist.
   *
   * <p>Relative paths are taken from {@link MarkdownSnippets#moduleDirectory()}.
   *
   * @param markdown the Markdown file, such as {@code docs/operations.md}
   * @param sources the directory of the tests' sources
   * @throws AssertionError if a row names no test, or one that does not exist (the message shows
   *     the row), or if the file has no table
   * @throws UncheckedIOException if a file cannot be read
   */
  public static void assertTested(String markdown, String sources) {
    Path page = MarkdownSnippets.moduleDirectory().resolve(markdown);
    List<String> rows = rowsOf(MarkdownSnippets.linesOf(page));
    if (rows.isEmpty()) {
      throw new AssertionError(page + " has no table, so nothing of it is tested");
    }
    Map<String, String> tests = textOfClasses(MarkdownSnippets.moduleDirectory().resolve(sources));
    for (String row : rows) {
      List<MatchResult> names = TEST.matcher(row).results().toList();
      if (names.isEmpty()) {
        throw new AssertionError("no test is named in " + page + " by\n" + row);
      }
      for (MatchResult name : names) {
        if (!tests.getOrDefault(name.group(1), "").contains(" " + name.group(2) + "(")) {
          throw new AssertionError(
              name.group() + " does not exist; named in " + page + " by\n" + row);
        }
      }
    }
  }

  /** The lines of tables without their heads, which are what stands above a line of dashes. */
  private static List<String> rowsOf(List<String> lines) {
    List<String> rows = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("|--") || line.startsWith("| --")) {
        rows.remove(rows.size() - 1);
      } else if (line.startsWith("|")) {
        rows.add(line);
      }
    }
    return rows;
  }

  private static Map<String, String> textOfClasses(Path sources) {
    Map<String, String> texts = new HashMap<>();
    for (Path source : MarkdownSnippets.javaFilesIn(sources)) {
      String name = source.getFileName().toString().replace(".java", "");
      texts.merge(name, String.join("\n", MarkdownSnippets.linesOf(source)), String::concat);
    }
    return texts;
  }
}

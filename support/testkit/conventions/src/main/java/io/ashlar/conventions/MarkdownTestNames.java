package io.ashlar.conventions;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Checks that the tests which a Markdown page names exist. A test is named by its class, which ends
 * in {@code Test}, and its method: {@code `QueueTest.keepsOrder`}.
 */
public final class MarkdownTestNames {
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)\\.(\\w+)`");

  private MarkdownTestNames() {}

  /**
   * Asserts that each named test exists. Relative paths are taken from {@link
   * MarkdownSnippets#moduleDirectory()}.
   *
   * @param markdown the Markdown file, such as {@code docs/operations.md}
   * @param sources the directory of the tests' sources
   * @throws AssertionError if a test does not exist
   */
  public static void assertExist(String markdown, String sources) {
    Path page = MarkdownSnippets.moduleDirectory().resolve(markdown);
    Map<String, String> classes = new HashMap<>();
    for (Path source :
        MarkdownSnippets.javaFilesIn(MarkdownSnippets.moduleDirectory().resolve(sources))) {
      classes.merge(
          source.getFileName().toString().replace(".java", ""), textOf(source), String::concat);
    }
    for (MatchResult name : TEST.matcher(textOf(page)).results().toList()) {
      if (!classes.getOrDefault(name.group(1), "").contains(" " + name.group(2) + "(")) {
        throw new AssertionError(name.group() + " does not exist, but " + page + " names it");
      }
    }
  }

  private static String textOf(Path file) {
    return String.join("\n", MarkdownSnippets.linesOf(file));
  }
}

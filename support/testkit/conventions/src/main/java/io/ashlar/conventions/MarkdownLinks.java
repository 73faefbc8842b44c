package io.ashlar.conventions;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Checks that a Markdown file has no broken links.
 *
 * <pre>{@code
 * @Test
 * void theLinksOfTheReadmeWork() {
 *   MarkdownLinks.assertValid("README.md");
 * }
 * }</pre>
 *
 * <p>Each linked file must exist, and each anchor must match the anchor that GitHub generates for a
 * heading in that file. Links to other sites are not followed.
 */
public final class MarkdownLinks {
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern OTHER_SITE = Pattern.compile("[a-z]+:.*");

  private MarkdownLinks() {}

  /**
   * Asserts that all links to files and headings are valid.
   *
   * @param markdown the Markdown file, relative to {@link MarkdownSnippets#moduleDirectory()}
   * @throws AssertionError if a link is broken (the message lists all of them), or if the file has
   *     no links
   * @throws UncheckedIOException if a file cannot be read
   */
  public static void assertValid(String markdown) {
    Path page = MarkdownSnippets.moduleDirectory().resolve(markdown).normalize();
    List<String> links =
        LINK.matcher(String.join("\n", MarkdownSnippets.linesOf(page)))
            .results()
            .map(match -> match.group(1))
            .filter(link -> !OTHER_SITE.matcher(link).matches())
            .toList();
    if (links.isEmpty()) {
      throw new AssertionError(page + " has no links to files or headings");
    }
    List<String> broken = links.stream().filter(link -> !isValid(page, link)).toList();
    if (!broken.isEmpty()) {
      throw new AssertionError("broken links in " + page + ": " + String.join(", ", broken));
    }
  }

  private static boolean isValid(Path page, String link) {
    String[] parts = link.split("#", 2);
    Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return Files.exists(file) && (parts.length == 1 || anchors(file).contains(parts[1]));
  }

  /** Returns the names of the headings: in lower case, without punctuation, hyphens for spaces. */
  private static List<String> anchors(Path page) {
    List<String> anchors = new ArrayList<>();
    boolean code = false;
    for (String line : MarkdownSnippets.linesOf(page)) {
      code ^= line.startsWith("```");
      if (!code && line.startsWith("#")) {
        anchors.add(
            line.replaceFirst("#+ +", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-'));
      }
    }
    return anchors;
  }
}

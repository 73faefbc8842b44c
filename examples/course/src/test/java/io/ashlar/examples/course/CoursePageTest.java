package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the pages in {@code docs/course} correct. */
class CoursePageTest {
  private static final int WEEKS = 12;
  private static final Path ROOT = MarkdownSnippets.moduleDirectory().resolve("../..").normalize();
  private static final Path PAGE = ROOT.resolve("docs/course/README.md");
  private static final Path SYLLABUS = PAGE.resolveSibling("syllabus.md");
  private static final Pattern TEST = Pattern.compile("\\b\\w+Test\\b");
  private static final Pattern MODULE = Pattern.compile("(?:-pl|test-module) ([\\w/-]+)");
  private static final Pattern SCRIPT = Pattern.compile("[`\n]\\./([\\w/-]+)");

  @Test
  void countsTheTasksThatItLinks() throws IOException {
    String page = Files.readString(SYLLABUS);
    List<String> rows =
        page.substring(page.indexOf("## All tasks"))
            .lines()
            .filter(line -> line.matches("\\| \\d.*"))
            .toList();
    long partial = rows.stream().filter(row -> row.contains("**In part**")).count();

    assertThat(rows).allMatch(row -> row.contains("]("));
    assertThat(page)
        .contains(
            "Of the %s tasks, %s have an answer here, and %s a part of one."
                .formatted(rows.size(), rows.size() - partial, partial));
  }

  @Test
  void namesOnlyTestsThatExist() throws IOException {
    assertThat(matches(TEST)).isNotEmpty().isSubsetOf(testsIn(ROOT.toFile()).toList());
  }

  @Test
  void namesOnlyModulesAndScriptsThatExist() throws IOException {
    assertThat(matches(MODULE)).isNotEmpty().allMatch(name -> exists(name + "/pom.xml"));
    assertThat(matches(SCRIPT)).isNotEmpty().allMatch(CoursePageTest::exists);
  }

  @Test
  void eachWeekNamesItsHomework() throws IOException {
    for (int week = 1; week <= WEEKS; week++) {
      assertThat(Files.readString(week(week)))
          .contains(
              Exercise.select(String.valueOf(week)).stream()
                  .map(each -> each.name() + ".java")
                  .toList());
    }
  }

  static Path week(int number) {
    return PAGE.resolveSibling(String.format(Locale.ROOT, "week-%02d.md", number));
  }

  /** Returns the page of one of week 2's labs. */
  static Path lab(String name) {
    return PAGE.resolveSibling("lab-" + name + ".md");
  }

  private static boolean exists(String file) {
    return Files.exists(ROOT.resolve(file));
  }

  private static Set<String> matches(Pattern pattern) throws IOException {
    StringBuilder pages = new StringBuilder(Files.readString(PAGE));
    pages.append(Files.readString(SYLLABUS));
    for (int week = 1; week <= WEEKS; week++) {
      pages.append(Files.readString(week(week)));
    }
    for (String name : List.of("btree", "lsm", "quorum")) {
      pages.append(Files.readString(lab(name)));
    }
    Matcher matcher = pattern.matcher(pages);
    Set<String> found = new TreeSet<>();
    while (matcher.find()) {
      found.add(matcher.group(matcher.groupCount()));
    }
    return found;
  }

  /** Leaves out the target folders, which the builds of other modules change in the meantime. */
  private static Stream<String> testsIn(File file) {
    if (file.getName().endsWith("Test.java")) {
      return Stream.of(file.getName().replace(".java", ""));
    }
    File[] children = file.listFiles((folder, name) -> !name.matches("target|\\.git"));
    return children == null ? Stream.empty() : Stream.of(children).flatMap(CoursePageTest::testsIn);
  }
}

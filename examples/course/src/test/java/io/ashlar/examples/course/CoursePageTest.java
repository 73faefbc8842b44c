package io.ashlar.examples.course;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps {@code docs/course.md} and the pages beside it correct. */
class CoursePageTest {
  private static final Path ROOT = MarkdownSnippets.moduleDirectory().resolve("../..").normalize();
  private static final Path PAGE = ROOT.resolve("docs/course.md");
  private static final Pattern TEST = Pattern.compile("\\b\\w+Test\\b");
  private static final Pattern MODULE = Pattern.compile("(?:-pl|test-module) ([\\w/-]+)");
  private static final Pattern SCRIPT = Pattern.compile("`\\./([\\w/-]+)");

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/course.md", "examples/shop/README.md"})
  void hasNoBrokenLinks(String page) {
    MarkdownLinks.assertValid("../../" + page);
  }

  @Test
  void countsTheExercisesThatItLinks() throws IOException {
    String page = Files.readString(PAGE);
    List<String> rows =
        page.substring(page.indexOf("## All exercises"))
            .lines()
            .filter(line -> line.matches("\\| \\d.*"))
            .toList();
    long partial = rows.stream().filter(row -> row.contains("**In part**")).count();

    assertThat(rows).allMatch(row -> row.contains("]("));
    assertThat(page)
        .contains(
            "Of the %s exercises, %s have an answer here, and %s a part of one."
                .formatted(rows.size(), rows.size() - partial, partial));
  }

  @Test
  void namesOnlyTestsThatExist() throws IOException {
    assertThat(matches(TEST)).isNotEmpty().isSubsetOf(allTests());
  }

  @Test
  void namesOnlyModulesAndScriptsThatExist() throws IOException {
    assertThat(matches(MODULE)).isNotEmpty().allMatch(name -> exists(name + "/pom.xml"));
    assertThat(matches(SCRIPT)).isNotEmpty().allMatch(CoursePageTest::exists);
  }

  @Test
  void showsWhatTheExercisesPrint() throws IOException {
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      new EvictionPolicyTest().hitsAndMissesLikeOurs();
      new HashRingTest().distributesKeysEvenly();
      new HashRingTest().movesOnlyTheKeysOfANodeThatLeaves();
    } finally {
      System.setOut(console);
    }

    assertThat(Files.readString(PAGE)).contains(printed.toString(UTF_8).lines().toList());
  }

  private static boolean exists(String file) {
    return Files.exists(ROOT.resolve(file));
  }

  private static Set<String> matches(Pattern pattern) throws IOException {
    Matcher matcher = pattern.matcher(Files.readString(PAGE));
    Set<String> found = new TreeSet<>();
    while (matcher.find()) {
      found.add(matcher.group(matcher.groupCount()));
    }
    return found;
  }

  private static Set<String> allTests() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith("Test.java"))
          .map(name -> name.replace(".java", ""))
          .collect(Collectors.toSet());
    }
  }
}

package io.ashlar.conventions;

import static io.ashlar.conventions.Repository.ROOT;
import static io.ashlar.conventions.Repository.filesIn;
import static io.ashlar.conventions.Repository.textOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the published libraries use only the API of SLF4J 1.7.
 *
 * <p>An application may bring that version. A call that it lacks then throws {@link
 * NoSuchMethodError}, typically while the library handles its first failure. This test reads the
 * sources, so it also finds calls that no other test reaches.
 */
class Slf4jCompatibilityTest {
  private static final List<String> EXEMPT_FOLDERS =
      List.of("benchmarks", "examples", "extensions/logging");

  /** Matches all types but three, and the methods that SLF4J 2.0 has added to those three. */
  private static final Pattern OUTSIDE_THE_OLD_API =
      Pattern.compile(
          "org\\.slf4j\\.(?!(Logger|LoggerFactory|MDC|simpleLogger)\\b)[\\w*][\\w.]*"
              + "|(\\.|::)(at(Trace|Debug|Info|Warn|Error|Level)"
              + "|isEnabledForLevel|makeLoggingEventBuilder|(push|pop|getCopyOfDeque)ByKey)\\b");

  @Test
  void publishedLibrariesUseOnlyTheOldApi() {
    List<Path> sources =
        filesIn(ROOT.toFile(), ".java")
            .map(ROOT::relativize)
            .filter(file -> file.toString().replace('\\', '/').contains("/src/main/"))
            .filter(file -> EXEMPT_FOLDERS.stream().noneMatch(file::startsWith))
            .toList();

    assertThat(sources).contains(Path.of("cache/src/main/java/module-info.java"));
    assertThat(sources.stream().flatMap(Slf4jCompatibilityTest::violationsIn))
        .as("uses of SLF4J 2.0; write LOG.warn(format, arguments, cause) instead")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOG.atWarn().log(message);",
        "opens ? LOG::atError : null",
        "MDC.pushByKey(key, value);",
        "import org.slf4j.event.Level;"
      })
  void recognizesUsesOfTheNewApi(String line) {
    assertThat(line).containsPattern(OUTSIDE_THE_OLD_API);
  }

  private static Stream<String> violationsIn(Path source) {
    return OUTSIDE_THE_OLD_API
        .matcher(textOf(ROOT.resolve(source)))
        .results()
        .map(match -> source + ": " + match.group());
  }
}

package io.ashlar.benchmarks.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.VerboseMode;

/** The list of cases, the class paths, the benchmarks and the published pages must agree. */
class CasesTest {
  /** Only ./bench can run these libraries, so they must not be default values of a parameter. */
  private static final List<String> NOT_IN_THE_JAR =
      List.of("dubbo", "etcd", "etcd-disk", "jraft", "kafka");

  static List<BenchmarkCase> cases() throws IOException {
    return BenchmarkCase.readAll(Path.of("cases.txt"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void everyLibraryOfACaseHasAClassPath(BenchmarkCase measured) throws IOException {
    assertThat(BenchmarkCase.readColumns(Path.of("peers.txt")))
        .extracting(columns -> columns[0])
        .containsAll(
            measured.libraries().stream().map(name -> measured.suite() + "/" + name).toList());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void everyCaseNamesOneBenchmarkThatHasItsLibraries(BenchmarkCase measured) throws Exception {
    List<String> program = measured.program();
    List<String> inTheJar =
        measured.libraries().stream().filter(name -> !NOT_IN_THE_JAR.contains(name)).toList();
    assertThat(Class.forName(program.get(0))).hasPublicMethods("main");
    for (String pattern : program.subList(1, program.size())) {
      var silent = OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT);
      assertThat(BenchmarkList.defaultList().find(silent, List.of(pattern), List.of()))
          .singleElement()
          .extracting(BenchmarkListEntry::getParams)
          .satisfies(all ->
              assertThat(all.get().get("library"))
                  .containsAll(inTheJar)
                  .doesNotContainAnyElementsOf(NOT_IN_THE_JAR));
    }
  }

  @Test
  void tablesAndChartsShowThePublishedData() throws IOException {
    assertThat(new PublishedResults(Path.of("..")).outdatedFiles())
        .as("the files that ./bench --tables must write again")
        .isEmpty();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void wrongNameListsTheRightOnes() throws Exception {
    Process bench = new ProcessBuilder("../bench", "cache/hi").start();

    assertThat(new String(bench.getErrorStream().readAllBytes(), UTF_8))
        .contains("There is no case cache/hi.")
        .containsPattern("cache/hit +cache hit, one thread");
    assertThat(bench.waitFor()).isEqualTo(2);
  }
}

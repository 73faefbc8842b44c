package io.ashlar.capacity.scalability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.capacity.InputFileException;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadTestFileTest {
  private static final String HEY =
      """

      Summary:
        Total:\t10.0100 secs
        Slowest:\t0.0900 secs
        Fastest:\t0.0010 secs
        Average:\t%s secs
        Requests/sec:\t%s

      Response time histogram:
        0.001 [1]\t|

      Status code distribution:
        [200]\t9000 responses
        [503]\t%s responses

      """;

  @TempDir private Path folder;

  /** The files are as the tools wrote them; docs/guide.md has the commands. */
  @ParameterizedTest
  @CsvSource({
    "wrk.txt, wrk, connections, 7",
    "jmh.json, JMH, threads, 5",
    "jmh.csv, JMH, threads, 5"
  })
  void fitsFilesOfRealRunsWithoutEditing(String name, String format, String load, int runs)
      throws IOException {
    Path samples = MarkdownSnippets.moduleDirectory().resolve("docs/samples");
    List<Path> files;
    try (Stream<Path> all = Files.list(samples)) {
      files =
          all.filter(file -> file.getFileName().toString().replaceAll("-\\d+", "").equals(name))
              .toList();
    }

    LoadTest test = LoadTestFile.read(files, Selection.ALL);

    assertThat(test.format()).isEqualTo(format);
    assertThat(test.loadColumn()).isEqualTo(load);
    assertThat(test.points()).hasSize(runs);
    assertThat(ScalabilityAnalysis.of(test.points()).typicalError().fraction()).isLessThan(0.15);
  }

  @Test
  void readsTablesOfCommonTools() throws IOException {
    assertThat(read("vus,http_reqs/s\n1,10.5\n2,20\n"))
        .containsExactly(new LoadPoint(1, 10.5), new LoadPoint(2, 20));
    assertThat(read("Label;# Threads;Throughput\nTOTAL;50;\"1234,5/sec\"\n"))
        .containsExactly(new LoadPoint(50, 1234.5));
    assertThat(read("# wrk -t2\n\nconnections\tlatency\trequests/sec\n256\t3.1ms\t98,765.4\n"))
        .containsExactly(new LoadPoint(256, 98_765.4));
    assertThat(read("load;throughput\n1;1.064,9\n2;2.000.000\n3;1'234.5\n4;12 345,6\n"))
        .containsExactly(
            new LoadPoint(1, 1_064.9),
            new LoadPoint(2, 2_000_000),
            new LoadPoint(3, 1_234.5),
            new LoadPoint(4, 12_345.6));
    assertThat(read("\uFEFFusers,rps,\r\n1,1.72k,\r\nusers,rps,\r\n2,30/min,,\r\n"))
        .containsExactly(new LoadPoint(1, 1_720), new LoadPoint(2, 0.5));
    assertThat(read("N,X\n1,2\n")).containsExactly(new LoadPoint(1, 2));
    assertThat(read("[{\"clients\": 4, \"tps\": 9.5, \"raw\": [1]}]"))
        .containsExactly(new LoadPoint(4, 9.5));
    assertThat(LoadTestFile.read(file("a,b\n1,2\n"), Optional.of("B"), Optional.of("a")))
        .containsExactly(new LoadPoint(2, 1));
  }

  @Test
  void readsUtf16AsPowerShellWritesIt() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("a.csv"), "\uFEFFusers,rps\n1,2\n", StandardCharsets.UTF_16LE);

    assertThat(LoadTestFile.read(file)).containsExactly(new LoadPoint(1, 2));
  }

  @Test
  void takesTheDecimalMarkFromTheOtherCellsOrSaysWhatItAssumed() throws IOException {
    assertThat(read("load\tthroughput\n1\t0,9\n2\t1,995\n").get(1).throughput()).isEqualTo(1.995);
    assertThat(read("load\tthroughput\n1\t995.9\n2\t1,995\n").get(1).throughput()).isEqualTo(1_995);
    assertThat(test("load;rps\n1;1,995\n").notes())
        .containsExactly("The comma in the column rps was taken for a decimal mark.");
    assertThat(test("load,rps\n1,\"1,995\"\n").notes())
        .containsExactly("The comma in the column rps was taken for a thousands separator.");
  }

  @Test
  void takesTheConnectionsOfWrkRatherThanItsThreads() throws IOException {
    LoadTest test =
        test("label,threads,connections,rps\nping,1,1,9500\nping,4,16,71000\nping,4,1024,52000\n");

    assertThat(test.loadColumn()).isEqualTo("connections");
    assertThat(test.points().get(2).load()).isEqualTo(1_024);
  }

  @Test
  void skipsRowsWithoutLoadAndSaysSo() throws IOException {
    LoadTest test = test("users,rps\n0,N/A\n1,5\n");

    assertThat(test.points()).containsExactly(new LoadPoint(1, 5));
    assertThat(test.notes()).containsExactly("Rows with a load of 0 were skipped.");
  }

  @Test
  void selectsTheRowsOfOneSystemAndAcceptsRepetitions() throws IOException {
    List<Path> file = List.of(file("label,c,q\nproxy,1,90\nproxy,2,170\napp,1,9\napp,2,16\n"));
    Selection columns = Selection.ALL.withLoad("c").withThroughput("q");

    assertThat(LoadTestFile.read(file, columns.withRows("label", "app")).points())
        .containsExactly(new LoadPoint(1, 9), new LoadPoint(2, 16));
    assertThat(LoadTestFile.read(file, columns.withRows("label", "*")).points()).hasSize(4);
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> LoadTestFile.read(file, columns.withRows("label", "ap")))
        .withMessageContaining("no row has label=ap (values: proxy, app)");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> LoadTestFile.read(file, columns.withLoad("size")))
        .withMessageContaining("there is no column 'size'");
    assertThat(read("run,users,rps,errors\n1,1,9,0\n1,2,17,0\n2,1,8,0\n2,2,18,3\n")).hasSize(4);
  }

  /** A tilde stands for a line break. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "load,throughput~1,2~3,many            | :3: 'many' is not a number, in the column throughput",
        "load;throughput~1;1.2,3.4,5           | :2: '1.2,3.4,5' is not a number",
        "load,throughput~1,12 apples           | :2: '12 apples' is not a number",
        "load,throughput~1,-2                  | :2: '-2' is not a number",
        "load,throughput~1,1e999               | :2: throughput=Infinity",
        "load,throughput~1,3.1ms               | :2: '3.1ms' is a time",
        "load,throughput~1/s,3                 | must hold plain numbers",
        "load,throughput~1,1,064.9             | :2: the row has 3 cells, but the heading has 2",
        "load,throughput,p99~1,5               | :2: the row has 2 cells",
        "load;throughput~1;950~2;1.064         | :3: '1.064' could have a decimal mark or a thousands separator",
        "load,rps,note~1,5,\"a~2,9,b           | :2: a cell spans several lines",
        "load,errors~1,2                       | name it with --throughput (columns: load, errors)",
        "n,c,rps~1000,1,5                      | no column has a known name for the load",
        "nodes,users,rps~1,5,9~2,9,20          | several columns could be the load: nodes, users",
        "users,rps,rps~1,2,3                   | two columns are named 'rps'",
        "label,vus,rps~a,1,9~a,2,17~b,1,1~b,2,2 | the rows compare several systems, with label = a, b",
        "bytes,vus,rps~64,1,9~64,2,17~4096,1,1~4096,2,2 | or make it the load with --load bytes",
        "load,rps                              | the file has no measurements",
        "# nothing                             | no heading",
        "size tput~1 5                         | not a table with commas",
        "timeStamp,elapsed,label~1,2,a         | set jmeter.save.saveservice.thread_counts=true",
        "timeStamp,elapsed,allThreads~noon,2,1 | 'noon' is not a timestamp",
        "timeStamp,elapsed,allThreads~1,2,x    | :2: 'x' is not a number",
        "timeStamp,elapsed,allThreads | Generate parent sample",
        "Type,Name,Request Count,Requests/s    | _stats_history.csv",
        "metric_name,timestamp,metric_value    | no samples of the metric http_reqs",
        "{\"Total\": {\"sampleCount\": 5}}     | JMeter's statistics have no thread count",
        "{\"metrics\": {\"http_reqs\": {\"rate\": 5}}} | the summary has no metric vus",
        "[{\"users\": 1,                       | is not valid JSON",
        "Benchmark,Mode,Threads,Score,Unit~a,thrpt,1,5,B | neither operations per time nor time per operation",
        "Running 1s test @ x~ 1 threads and 2 connections~Requests/sec: 0.00 | :1: this run has 0 Requests/sec",
        "Running 1s test @ x~ 1 threads and 2 connections | :1: this run has no connections or no Requests/sec"
      })
  void rejectsAmbiguousInput(String text, String problem) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read(text.replace('~', '\n')))
        .withMessageContaining(problem);
  }

  @Test
  void notesTheFailuresOfWrk() throws IOException {
    String run =
        """
        Running 1s test @ http://host/
          1 threads and 8 connections
          1000 requests in 1.00s, 1.00MB read
          Socket errors: connect 0, read 4, write 0, timeout 4
          Non-2xx or 3xx responses: 4
        Requests/sec:    999.50
        """;

    assertThat(test(run).notes()).singleElement().asString().contains("failed at load 8");
    assertThat(test(run.replace("connect 0", "connect 5")).notes())
        .anyMatch(note -> note.contains("5 connect errors"));
    assertThat(test("users,rps\n4,0").notes())
        .singleElement()
        .asString()
        .contains("at load 4 is 0");
  }

  @Test
  void takesTheConcurrencyOfHeyFromItsCommandLineOrFromLittlesLaw() throws IOException {
    LoadTest test =
        test(
            "$ hey -z 10s -c 4 http://host/"
                + HEY.formatted("0.0004", "9000.5", 0)
                + "hey http://host/"
                + HEY.formatted("0.0050", "9900", 0)
                + HEY.formatted("0.0101", "9890", 500)
                + "Error distribution:\n  [3]\tGet: timeout\n");

    assertThat(test.points())
        .containsExactly(
            new LoadPoint(4, 9_000.5), new LoadPoint(50, 9_900), new LoadPoint(100, 9_890));
    assertThat(String.join(" ", test.notes())).contains("Little's law", "failed at load 100.");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read(HEY.formatted("0.0001", "9000", 0)))
        .withMessageContaining("write the command line");
  }

  @Test
  void readsTheSteadyPartOfEachStepOfK6JMeterAndLocust() throws IOException {
    StringBuilder k6 = new StringBuilder("metric_name,timestamp,metric_value,check\n");
    StringBuilder k6Json =
        new StringBuilder("{\"type\":\"Metric\",\"data\":{\"name\":\"vus\"},\"metric\":\"vus\"}\n");
    StringBuilder jmeter =
        new StringBuilder("timeStamp,elapsed,label,responseMessage,success,allThreads\n");
    StringBuilder locust =
        new StringBuilder(
            "Timestamp,User Count,Type,Name,Requests/s,Failures/s,50%\n1,0,,Aggregated,0.0,0.0,N/A\n");
    String point =
        "{\"metric\":\"%s\",\"type\":\"Point\",\"data\":{\"time\":\"%s\",\"value\":%s}}\n";
    for (int second = 0; second < 30; second++) {
      long time = 1_770_000_000L + second;
      int users = 1 << (second / 10);
      int requests = second % 10 < 3 ? 1 : 3 * users; // Each step begins with a warm-up.
      k6.append("vus,%s,%s.000000,\n".formatted(time, users));
      k6Json.append(point.formatted("vus", Instant.ofEpochSecond(time), users));
      jmeter.append(
          "%s500,9,flow,\"Number of samples in transaction : 1, number of failing samples : 0\",true,%s\n"
              .formatted(time, users));
      locust.append(
          "%1$s,%2$s,GET,/a,1.0,0.0,5\n%1$s,%2$s,,Aggregated,%3$s,0.0,5\n"
              .formatted(time, users, requests));
      for (int i = 0; i < requests; i++) {
        k6.append(
            "http_reqs,%1$s,1.000000,\nhttp_req_failed,%1$s,0,\nhttp_req_duration,%1$s,7.5,\n"
                .formatted(time));
        k6Json.append(point.formatted("http_reqs", Instant.ofEpochSecond(time), 1));
        jmeter.append("%s250,9,home,OK,true,%s\n".formatted(time, users));
      }
    }

    for (StringBuilder log : List.of(k6, k6Json, jmeter, locust)) {
      assertThat(read(log.toString()))
          .containsExactly(new LoadPoint(1, 3), new LoadPoint(2, 6), new LoadPoint(4, 12));
    }
  }

  @Test
  void readsTheHistoryOfLocustFromItsFirstRow() throws IOException {
    String history =
        """
        Timestamp,User Count,Type,Name,Requests/s,Failures/s,50%
        1770000000,0,,Aggregated,0.000000,0.000000,N/A
        1770000060,10,,Aggregated,95.000000,0.000000,5
        1770000120,20,,Aggregated,170.000000,0.000000,7
        """;

    assertThat(read(history)).containsExactly(new LoadPoint(10, 95), new LoadPoint(20, 170));
  }

  @Test
  void addsUpTheWorkersOfJMeterAndSkipsSubResults() throws IOException {
    StringBuilder log = new StringBuilder("timeStamp,elapsed,label,threadName,allThreads\n");
    for (int second = 10; second < 20; second++) {
      for (String worker : List.of("10.0.0.1:1099", "10.0.0.2:1099")) {
        for (String label : List.of("home", "home-0", "home-1")) {
          log.append("17700000%s000,9,%s,%s-Users 1-1,4\n".formatted(second, label, worker));
        }
      }
    }

    LoadTest test = test(log.toString());

    assertThat(test.points()).containsExactly(new LoadPoint(8, 2));
    assertThat(String.join(" ", test.notes())).contains("2 workers", "Sub-results");
  }

  @Test
  void prefersTheTotalOfLocustToItsLaggingRate() throws IOException {
    StringBuilder log =
        new StringBuilder("Timestamp,User Count,Name,Requests/s,Total Request Count\n");
    for (int second = 1; second <= 10; second++) {
      log.append("%1$s,4,Aggregated,%1$s,%2$s\n".formatted(second, 50 * second));
    }

    assertThat(read(log.toString())).containsExactly(new LoadPoint(4, 50));
  }

  @Test
  void readsOneSummaryOfK6ForEachRun() throws IOException {
    Path exported =
        file(
            "{\"metrics\": {\"vus\": {\"min\": 5, \"max\": 5}, \"http_reqs\": {\"count\": 900, \"rate\": 90.5}}}");
    Path handled =
        file(
            "{\"metrics\": {\"vus\": {\"values\": {\"min\": 1, \"max\": 10}}, \"http_reqs\": {\"values\": {\"rate\": 150}}, \"http_req_failed\": {\"values\": {\"rate\": 0.2}}}}");

    LoadTest test = LoadTestFile.read(List.of(exported, handled), Selection.ALL);

    assertThat(test.points()).containsExactly(new LoadPoint(5, 90.5), new LoadPoint(10, 150));
    assertThat(String.join(" ", test.notes()))
        .contains("changed during a run", "failed at load 10");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> LoadTestFile.read(List.of(exported, file("a,b")), Selection.ALL))
        .withMessageContaining("this is CSV, but");
  }

  @Test
  void convertsTheUnitsOfJmhAndRejectsSeveralBenchmarks() throws IOException {
    List<Path> file =
        List.of(
            file(
                """
                "Benchmark","Mode","Threads","Samples","Score","Score Error (99,9%)","Unit","Param: size"
                "a.B.get","thrpt",2,5,"1,500000",NaN,"ops/ms",64
                "a.B.get:gc.alloc.rate","thrpt",2,5,"9,000000",NaN,"MB/sec",64
                "a.B.put","avgt",4,5,"250,000000",NaN,"ms/op",64
                """));

    assertThat(LoadTestFile.read(file, Selection.ALL.withRows("benchmark", "get")).points())
        .containsExactly(new LoadPoint(2, 1_500));
    assertThat(
            LoadTestFile.read(file, Selection.ALL.withRows("mode", "avgt").withLoad("size"))
                .points())
        .containsExactly(new LoadPoint(64, 16));
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> LoadTestFile.read(file, Selection.ALL))
        .withMessageContaining("--where \"benchmark=a.B.get\"");
  }

  private List<LoadPoint> read(String text) throws IOException {
    return LoadTestFile.read(file(text));
  }

  private LoadTest test(String text) throws IOException {
    return LoadTestFile.read(List.of(file(text)), Selection.ALL);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "test", ".txt"), text);
  }
}

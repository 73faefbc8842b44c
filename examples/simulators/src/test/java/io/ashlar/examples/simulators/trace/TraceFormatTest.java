package io.ashlar.examples.simulators.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraceFormatTest {
  @TempDir private Path folder;

  @Test
  void recognizesHashCodesThatWereWrittenAsLongs() throws IOException {
    Path file = folder.resolve("names.trace");

    ByteBuffer trace = ByteBuffer.allocate(9_000 * Long.BYTES);
    IntStream.range(0, 9_000).forEach(i -> trace.putLong(("key " + i % 1_000).hashCode()));
    Files.write(file, trace.array());

    assertThat(Trace.of(file).toArray(10_000)).hasSize(9_000).startsWith("key 0".hashCode());
  }

  @Test
  void readsTheKeyOfAColumnAndSkipsTheNamesOfTheColumns() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("requests.csv"), "time,key,size\n# day 1\n1,42,9\n\n2,-7,9\n3,42,9\n");

    long[] keys = Trace.of(file, TraceFormat.csv(2)).toArray(10);

    assertThat(keys).containsExactly(42, -7, 42);
  }

  @Test
  void takesATextForTheSameKeyWhereverItStands() throws IOException {
    Path file = Files.writeString(folder.resolve("names.csv"), "/index1\n/about2\n/index1\n");

    long[] keys = Trace.of(file, TraceFormat.named("csv")).toArray(10);

    assertThat(keys[0]).isEqualTo(keys[2]).isNotEqualTo(keys[1]);
  }

  @Test
  void namesTheLineThatHasTooFewColumns() throws IOException {
    Path file = Files.writeString(folder.resolve("short.csv"), "1,2\n3\n");

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(2)).toArray(10))
        .isInstanceOf(MalformedTraceException.class)
        .hasMessageContaining(
            "short.csv:2: \"3\", expected values separated by commas, the key as number 2");
  }

  @Test
  void readsTheRecordsOfOracleGeneral() throws IOException {
    ByteBuffer records = ByteBuffer.allocate(3 * 24).order(ByteOrder.LITTLE_ENDIAN);
    for (long key : new long[] {7, Long.MIN_VALUE, 7}) {
      records.putInt(1).putLong(key).putInt(512).putLong(-1);
    }
    Path file = Files.write(folder.resolve("requests.oracle"), records.array());

    assertThat(Trace.of(file, TraceFormat.ORACLE_GENERAL).toArray(3))
        .containsExactly(7, Long.MIN_VALUE, 7);
  }

  @Test
  void detectsOracleGeneral() throws IOException {
    ByteBuffer records = ByteBuffer.allocate(100 * 24).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < 100; i++) {
      records.putInt(i).putLong(i % 10).putInt(512).putLong(i < 90 ? i + 10 : -1);
    }
    Path file = Files.write(folder.resolve("requests"), records.array());

    assertThat(Trace.of(file).detectedFormat()).hasValue(TraceFormat.ORACLE_GENERAL);
  }

  @Test
  void tableWithAZeroByteIsNotTakenForABinaryTrace() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("trace-of-monday.csv"),
            "key,op\nk1\0,get\n" + "k12,get\nk3,get\n".repeat(50));

    assertThatThrownBy(() -> Trace.of(file).detectedFormat()).hasMessageContaining("--format");
  }

  @Test
  void skipsAByteOrderMark() throws IOException {
    Path file = Files.writeString(folder.resolve("windows.txt"), "\ufeff1\r\n2\r\n100\r\n");

    assertThat(Trace.of(file).toArray(10)).containsExactly(1, 2, 100);
  }

  @Test
  void rejectsCompressedBytesAndDirectories() throws IOException {
    Path file = Files.write(folder.resolve("a.zst"), HexFormat.of().parseHex("28b52ffd"));

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.INTS).toArray(10))
        .hasMessageContaining("decompress it first");
    assertThatThrownBy(() -> Trace.of(folder).toArray(10))
        .hasMessageContaining("not a regular file");
  }

  @Test
  void commaInQuotesDoesNotSeparate() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "\"Doe, \"\"J\"\"\",17\nx,\"18\"\n");

    assertThat(Trace.of(file, TraceFormat.csv(2)).toArray(10)).containsExactly(17, 18);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"17,0", "1,\"a\n2,b\n"})
  void rejectsOpenQuotes(String line) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), line);

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(1)).toArray(10))
        .hasMessageContaining("expected a closing quote");
  }

  @Test
  void rejectsATableWithTwoPlausibleSeparators() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "1;Smith, John\n1;Doe, Jane\n");

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(1)).toArray(10))
        .hasMessageContaining("expected a header");
  }

  @ParameterizedTest
  @ValueSource(strings = {",7", "Total,14", "```"})
  void rejectsARowThatIsNotARequest(String row) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "key,size\na,7\nb,7\n" + row);

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(1)).toArray(10))
        .hasMessageContainingAll("a.csv:4", "expected a ");
  }

  @Test
  void keyThatOnlyResemblesATotalIsARequest() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "a,7\ntotal,7\nb,7\ntotal,7\n");

    assertThat(Trace.of(file, TraceFormat.csv(1)).toArray(10)).hasSize(4);
  }

  @Test
  void narrowRowsOfATableWithoutDigitsAreNotTitles() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "key,\nbob,\ncat,x\ndan,y\neve,z\n");

    assertThat(Trace.of(file, TraceFormat.csv(1)).toArray(10)).hasSize(4);
  }

  @Test
  void keepsNoMoreRequestsThanAllowed() throws IOException {
    Path file = Files.writeString(folder.resolve("loop.trace"), "1\n2\n3\n");

    assertThat(Trace.of(file).toArray(3)).containsExactly(1, 2, 3);
    assertThatThrownBy(() -> Trace.of(file).toArray(2))
        .isInstanceOfSatisfying(
            TraceTooLongException.class, e -> assertThat(e.longest()).isEqualTo(2))
        .hasMessage("loop.trace: more than 2 requests, the most that are kept in memory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"arc", "lirs", "address", "ints", "longs", "oracle-general", "csv:3"})
  void isKnownByItsName(String name) {
    assertThat(TraceFormat.named(name)).hasToString(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "csv:0", "csv:", "csv:12345", "lru"})
  void rejectsANameThatIsNone(String name) {
    assertThatThrownBy(() -> TraceFormat.named(name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("format=" + name + ", must be arc, ");
    assertThatThrownBy(() -> TraceFormat.csv(0)).hasMessage("column=0, must be >= 1");
  }

  /** Each | ends a line. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "key;time|1;1,5|2;2,5|1;3,5",
        "key;name|1;Smith, John|2;Doe, Jane|1;Roe, Ann",
        "1;1,5|2;2,5|1;3,5",
        "1\tMozilla (KHTML, like Gecko)|2\tOpera, old|1\tLynx, older",
        "My trace|key|1|2|1",
        "Trace 2026,|key,p99|1,7|2,7|1,7",
        "1\t1,5|2\t2,5|1\t3,5",
        "Requests of May 2,,|,,|key,size,agent|1,9,a;b|,,|2,9,a;b|1,9,a;b",
        "sep=;|\"key\";\"note\"|1;\"a, b\"|2;c|1;d"
      })
  void readsATableAsSpreadsheetsSaveIt(String saved) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), saved.replace("|", "\r\n"));

    assertThat(Trace.of(file, TraceFormat.csv(1)).toArray(10)).containsExactly(1, 2, 1);
  }

  @Test
  void keyThatBeginsWithANumberSignIsARequest() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("a.csv"), "# tags\nkey,op\n#tag1,get\nk1,get\n# pause\n#tag1,get\n");

    long[] keys = Trace.of(file, TraceFormat.csv(1)).toArray(10);

    assertThat(keys).hasSize(3);
    assertThat(keys[0]).isEqualTo(keys[2]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1,42\n2,43\n"})
  void rejectsAnOpenQuoteInAComment(String before) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), before + "# day 2,\"cold\n3,44\n4,45\n");

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(2)).toArray(10))
        .hasMessageContaining("expected a closing quote");
  }

  @Test
  void rejectsARowThatIsCommentedOutUnlessMostRowsBeginWithAHash() throws IOException {
    Path edited = Files.writeString(folder.resolve("a.csv"), "1,42\n#2,43\n3,44\n");
    Path numbered = Files.writeString(folder.resolve("b.csv"), "#1,42\n#2,43\n#3,44\n");

    assertThatThrownBy(() -> Trace.of(edited, TraceFormat.csv(2)).toArray(10))
        .hasMessageContaining("a space after its #");
    assertThat(Trace.of(numbered, TraceFormat.csv(2)).toArray(10)).containsExactly(42, 43, 44);
  }

  @Test
  void rejectsALineThatCouldBeAKeyOrAComment() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "k1,get\n#pause\nk2,get\n");

    assertThatThrownBy(() -> Trace.of(file, TraceFormat.csv(1)).toArray(10))
        .hasMessageContaining("a space after its #");
  }

  @ParameterizedTest
  @CsvSource({"requests.txt, UTF-8", "requests.txt, UTF-16LE", "requests.trace, UTF-16"})
  void asksForTheFormatOfAnUnknownFile(String name, String charset) throws IOException {
    Path file =
        Files.write(folder.resolve(name), "1700000001 101 512 1\n".repeat(30).getBytes(charset));

    assertThatThrownBy(() -> Trace.of(file).toArray(10_000)).hasMessageContaining("--format");
  }
}

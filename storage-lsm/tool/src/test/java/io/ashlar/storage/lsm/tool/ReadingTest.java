package io.ashlar.storage.lsm.tool;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static io.ashlar.storage.lsm.tool.Tool.run;
import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.random.SeededRandom;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands that print entries, on both kinds of store. */
class ReadingTest {
  @TempDir Path directory;

  enum Kind {
    LSM,
    BTREE
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Everything(
      boolean flag,
      int small,
      long large,
      double real,
      String text,
      byte[] bytes,
      UUID id,
      Instant time,
      LocalDate day) {}

  record EventKey(String tenant, long id) {}

  record Event(String body) {}

  private <K, V> void write(
      Kind kind, String name, StorageCodec<K> keys, StorageCodec<V> values, Map<K, V> entries) {
    write(kind, name, keys, values, Stream.of(entries));
  }

  /** The LSM store has the largest default memory, so that it leaves the most in its log. */
  private <K, V> void write(
      Kind kind,
      String name,
      StorageCodec<K> keys,
      StorageCodec<V> values,
      Stream<Map<K, V>> batches) {
    if (kind == Kind.BTREE) {
      try (BTreeStore store = BTreeStore.open(directory)) {
        var tree = store.tree(name, keys, values);
        batches.forEach(entries -> store.useTransaction(tx -> entries.forEach(tree.in(tx)::put)));
      }
      return;
    }
    try (LsmStore store =
        LsmStore.open(directory, LsmOptions.builder().memoryBytes(512 << 20).build())) {
      var view = store.typed(name, keys, values);
      batches.forEach(entries -> {
        WriteBatch batch = new WriteBatch();
        entries.forEach((key, value) -> batch.put(view, key, value));
        store.write(batch);
      });
      // Closing leaves pending flushes undone, so the log's size would depend on the timing.
      eventually(() -> assertThat(store.stats().memTables()).isOne());
    }
  }

  private static JsonNode parse(String line) {
    return JsonMapper.shared().readTree(line);
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> contents = new HashMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(
            file,
            Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  @ParameterizedTest
  @EnumSource
  void printsEveryBuiltInCodecAcceptsItsKeysAndChangesNothing(Kind kind) throws IOException {
    Everything everything =
        new Everything(
            true,
            -1,
            Long.MAX_VALUE,
            0.5,
            "é\0",
            new byte[] {0, -1},
            new UUID(1, 2),
            Instant.ofEpochSecond(1, 5),
            LocalDate.of(2027, 1, 5));
    write(
        kind,
        "all",
        recordKeys(Everything.class),
        recordValues(Event.class),
        Map.of(everything, new Event("a")));
    write(kind, "d", doubles(), ints(), Map.of(Double.NaN, 1, -2.5, 2));
    write(kind, "i", ints(), recordKeys(EventKey.class), Map.of(-7, new EventKey("ann", 1)));
    write(kind, "l", longs(), doubles(), Map.of(100L, 1e300));
    write(
        kind,
        "s",
        strings(),
        strings(),
        Map.of("[1]", "{no json", "7", "[1] ", "", "[\n]", "n", "[1,\r2]", "o", "[1.10]"));
    Map<Path, String> before = files();

    String printed = run(0, "scan", directory);

    assertThat(printed)
        .isEqualTo(
            """
            {"name":"all","key":[true,-1,9223372036854775807,0.5,"é\\u0000",{"hex":"00ff"},\
            "00000000-0000-0001-0000-000000000002","1970-01-01T00:00:01.000000005Z","2027-01-05"],\
            "value":{"body":"a"}}
            {"name":"d","key":-2.5,"value":2}
            {"name":"d","key":"NaN","value":1}
            {"name":"i","key":-7,"value":["ann",1]}
            {"name":"l","key":100,"value":1.0E300}
            {"name":"s","key":"","value":"[\\n]"}
            {"name":"s","key":"7","value":"[1] "}
            {"name":"s","key":"[1]","value":"{no json"}
            {"name":"s","key":"n","value":"[1,\\r2]"}
            {"name":"s","key":"o","value":[1.10]}
            """);
    assertEachKeyIsFound(printed);
    assertThat(run(0, "list", directory).lines())
        .hasSize(5)
        .contains("{\"name\":\"l\",\"keys\":\"longs\",\"values\":\"doubles\"}");
    assertThat(run(0, "verify", directory)).contains("as they were written");
    assertThat(run(2, "scan", directory, "all", "--prefix", "maybe"))
        .contains("neither true nor false");
    assertThat(run(0, "count", directory, "all", "--prefix", "false"))
        .isEqualToIgnoringNewLines("0");
    assertThat(files()).isEqualTo(before);
  }

  private void assertEachKeyIsFound(String printed) {
    for (String line : printed.lines().toList()) {
      JsonNode entry = parse(line);
      assertThat(run(0, "get", directory, entry.get("name").asString(), entry.get("key")))
          .isEqualTo(line + "\n");
    }
  }

  /** Such a store has no note on its codecs, like those of earlier releases. */
  @ParameterizedTest
  @EnumSource
  void arbitraryBytesArePrintedWithoutLoss(Kind kind) {
    RandomGenerator random = SeededRandom.of(1);
    byte[] record = recordKeys(EventKey.class).encode(new EventKey("", 1));
    Map<byte[], byte[]> entries = new HashMap<>(Map.of(record, record));
    for (int i = 0; i < 40; i++) {
      byte[] mutated = Arrays.copyOf(record, record.length + 1 - random.nextInt(3));
      mutated[random.nextInt(mutated.length)] = (byte) (6 + 6 * i);
      entries.put(mutated, mutated);
    }
    write(kind, "old", bytes(), bytes(), entries);

    String printed = run(0, "scan", directory);

    assertThat(printed).contains("\"key\":[\"\",1]", "\"key\":{\"hex\":");
    assertThat(
            printed
                .lines()
                .map(line -> parse(line).get("valueHex").asString())
                .collect(Collectors.toSet()))
        .isEqualTo(
            entries.values().stream().map(HexFormat.of()::formatHex).collect(Collectors.toSet()));
    assertEachKeyIsFound(printed);
  }

  @ParameterizedTest
  @EnumSource
  void prefixAndLimitSelectEntries(Kind kind) {
    write(
        kind,
        "events",
        recordKeys(EventKey.class),
        ints(),
        Map.of(new EventKey("ann", 1), 1, new EventKey("ann", 2), 2, new EventKey("anna", 1), 3));
    write(kind, "numbers", longs(), ints(), Map.of(1L, 4));
    write(kind, "users", strings(), ints(), Map.of("anna", 5, "bob", 6));

    assertThat(values("--prefix", "ann")).containsExactly(1, 2, 5);
    assertThat(values("events", "--prefix", "[\"ann\",2]")).containsExactly(2);
    assertThat(values("--limit", "4")).containsExactly(1, 2, 3, 4);
    assertThat(values("--limit", "0")).isEmpty();
    assertThat(run(0, "count", directory)).isEqualToIgnoringNewLines("6");
    assertThat(run(1, "get", directory, "users", "ann")).contains("'users' has no key ann");
    assertThat(run(2, "scan", directory, "user"))
        .contains("nothing is stored under the name 'user'");
    assertThat(run(2, "scan", directory, "--limit", "-1")).contains("--limit=-1");
    assertThat(run(2, "get", directory, "numbers", "x"))
        .contains("x does not fit the keys of 'numbers', which are longs");
    assertThat(run(2, "get", directory, "users", "[1]")).contains("does not fit");
    assertThat(run(2, "get", directory, "events", "[\"ann\",1,2]")).contains("only 2 components");
  }

  private List<Integer> values(String... options) {
    Object[] arguments = Stream.concat(Stream.of("scan", directory), Stream.of(options)).toArray();
    return run(0, arguments).lines().map(line -> parse(line).get("value").asInt()).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[ann]",
        "[1",
        "[1] 2",
        "[null]",
        "{}",
        "{\"hex\":1}",
        "{\"hex\":\"f\"}",
        "{\"hex\":\"ff\",\"a\":1}"
      })
  void malformedKeyIsAUsageError(String key) {
    write(Kind.LSM, "users", strings(), ints(), Map.of("ann", 1));

    assertThat(run(2, "get", directory, "users", key)).contains("is not a key as scan prints them");
  }

  @Test
  void rawKeysHaveTheEmptyNameWhereverTheyLie() {
    write(Kind.LSM, "v", strings(), ints(), Map.of("in a view", 1));
    List<String> keys = List.of("", "00", "ff", "ff00", "ff0180", "ff0561", "ffff");
    try (LsmStore store = LsmStore.open(directory)) {
      keys.forEach(key -> store.put(HexFormat.of().parseHex(key), bytesOf("raw")));
      store.write(new WriteBatch().put(bytesOf("expired"), new byte[0], Instant.EPOCH));
    }

    assertThat(run(0, "list", directory).lines().map(line -> parse(line).get("name").asString()))
        .containsExactly("", "v");
    assertThat(run(0, "scan", directory).lines()).hasSize(keys.size() + 1);
    assertThat(run(0, "scan", directory, "").lines())
        .hasSize(keys.size() + 1)
        .filteredOn(line -> line.endsWith("\"raw\"}"))
        .hasSameSizeAs(keys);
    assertEachKeyIsFound(run(0, "scan", directory));
  }

  @Test
  void rawKeyThatLooksLikeAKeyOfAViewIsFound() {
    try (LsmStore store = LsmStore.open(directory)) {
      store.put(HexFormat.of().parseHex("ff014100"), bytesOf("raw"));
    }

    assertThat(run(0, "get", directory, "", "{\"hex\":\"ff014100\"}")).contains("\"raw\"");
    assertThat(run(0, "count", directory, "")).isEqualToIgnoringNewLines("1");
    assertThat(run(0, "count", directory)).isEqualToIgnoringNewLines("1");
  }

  @Test
  void argumentThatTheLocaleHasGarbledIsRejected() {
    write(Kind.LSM, "users", strings(), ints(), Map.of("Müller", 1));
    String garbled = new String(bytesOf("Müller"), US_ASCII);

    assertThat(run(2, "scan", directory, "--prefix", garbled)).contains("locale");
    assertThat(values("--prefix", "\"M\\u00fcller\"")).containsExactly(1);
  }

  private static byte[] bytesOf(String text) {
    return text.getBytes(UTF_8);
  }

  /** Appends. */
  public static final class Append implements MergeOperator {
    @Override
    public String name() {
      return "append.v1";
    }

    @Override
    public byte[] merge(byte[] key, byte[] older, byte[] newer) {
      return older == null ? newer : bytesOf(new String(older, UTF_8) + new String(newer, UTF_8));
    }
  }

  @Test
  void operandsAreMarkedUnlessTheirOperatorIsGiven() {
    try (LsmStore store =
        LsmStore.open(directory, LsmOptions.builder().mergeOperator(new Append()).build())) {
      store.put(bytesOf("a"), bytesOf("0"));
      Stream.of("1", "2", "3").forEach(operand -> store.merge(bytesOf("a"), bytesOf(operand)));
      store.merge(bytesOf("b"), new byte[] {0});
      store.put(bytesOf("c"), bytesOf("plain"));
    }

    assertThat(run(0, "scan", directory))
        .isEqualTo(
            """
            {"name":"","key":"a","value":"0","operands":[{"value":"1"},{"value":"2"},{"value":"3"}]}
            {"name":"","key":"b","operands":[{"valueHex":"00"}]}
            {"name":"","key":"c","value":"plain"}
            """);
    assertThat(run(0, "get", directory, "", "a", "--merge-operator", Append.class.getName()))
        .contains("\"value\":\"0123\"}");
  }

  /** Sorts longer keys before their prefixes. */
  public static final class Descending implements KeyComparator {
    @Override
    public String name() {
      return "descending.v1";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      return Arrays.compareUnsigned(b, bOffset, bOffset + bLength, a, aOffset, aOffset + aLength);
    }
  }

  @Test
  void storeWithItsOwnComparatorIsReadInThatOrder() {
    try (LsmStore store =
        LsmStore.open(directory, LsmOptions.builder().comparator(new Descending()).build())) {
      Stream.of("a", "ab", "b").forEach(key -> store.put(bytesOf(key), bytesOf(key)));
    }
    String order = "--comparator=" + Descending.class.getName();

    assertThat(
            run(0, "scan", directory, order, "--prefix", "a")
                .lines()
                .map(line -> parse(line).get("key").asString()))
        .containsExactly("ab", "a");
    assertThat(run(0, "get", directory, "", "a", order)).contains("\"value\":\"a\"");
  }

  @Test
  void verifyFindsACorruptPageAndOtherCommandsNameTheKindOfStore() throws IOException {
    write(Kind.BTREE, "users", strings(), strings(), Map.of("ann", "a needle"));
    byte[] pages = Files.readAllBytes(directory.resolve("pages"));
    pages[new String(pages, ISO_8859_1).indexOf("a needle")]++;
    Files.write(directory.resolve("pages"), pages);

    assertThat(run(1, "verify", directory)).contains("checksum");
    for (String command : List.of("stats", "dump-wal", "dump-manifest")) {
      assertThat(run(1, command, directory)).contains("holds a BTreeStore");
    }
  }

  @Test
  void directoryOfRocksDbIsNamedAsSuch() throws IOException {
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000005\n");

    assertThat(run(1, "scan", directory)).contains("holds a RocksDB");
    assertThat(run(1, "repair", directory, directory.resolve("new"))).contains("holds a RocksDB");
  }

  @Test
  void scanStopsAtABrokenOutputWhichIsAnErrorUnlessItIsAPipe() {
    writeEvents(Kind.LSM, 5_000);
    PrintWriter broken = new PrintWriter(new StringWriter());
    broken.close();
    StringWriter errors = new StringWriter();

    for (boolean isPipe : List.of(true, false)) {
      int code =
          LsmTool.commandLine(() -> isPipe)
              .setOut(broken)
              .setErr(new PrintWriter(errors, true))
              .execute("scan", directory.toString());
      assertThat(code).isEqualTo(isPipe ? 0 : 1);
      assertThat(errors.toString().isEmpty()).isEqualTo(isPipe);
    }
  }

  private static String bodyOf(long id) {
    return Long.toHexString(id * 0x9E3779B97F4A7C15L).repeat(5);
  }

  private void writeEvents(Kind kind, int count) {
    Stream<Map<EventKey, Event>> batches =
        IntStream.range(0, count / 5_000)
            .mapToObj(batch ->
                IntStream.range(5_000 * batch, 5_000 * (batch + 1))
                    .boxed()
                    .collect(
                        Collectors.toMap(
                            id -> new EventKey("acme", id), id -> new Event(bodyOf(id)))));
    write(kind, "events", recordKeys(EventKey.class), recordValues(Event.class), batches);
  }

  private Process startScan() throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx64m",
            "-cp",
            System.getProperty("java.class.path"),
            LsmTool.class.getName(),
            "scan",
            directory.toString())
        .start();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void scansAMillionEntriesInAHeapOf64Megabytes(Kind kind) throws Exception {
    writeEvents(kind, 1_000_000);

    Process tool = startScan();

    long id = 0;
    try (BufferedReader lines = tool.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine(), id++) {
        assertThat(line)
            .isEqualTo(
                "{\"name\":\"events\",\"key\":[\"acme\","
                    + id
                    + "],\"value\":{\"body\":\""
                    + bodyOf(id)
                    + "\"}}");
      }
    }
    assertThat(tool.errorReader(UTF_8).lines().filter(line -> !line.startsWith("Picked up")))
        .isEmpty();
    assertThat(tool.waitFor()).isZero();
    assertThat(id).isEqualTo(1_000_000);
  }

  @Test
  @Tag("long")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A pipe may report a position there")
  void scanEndsQuietlyWhenItsPipeCloses() throws Exception {
    writeEvents(Kind.LSM, 10_000);
    Process tool = startScan();

    try (BufferedReader lines = tool.inputReader(UTF_8)) {
      assertThat(lines.readLine()).startsWith("{\"name\":\"events\"");
    }

    assertThat(tool.errorReader(UTF_8).lines().filter(line -> !line.startsWith("Picked up")))
        .isEmpty();
    assertThat(tool.waitFor()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void takesAKeyWithAnAtSignAsItIsTyped(Kind kind) {
    write(kind, "handles", strings(), ints(), Map.of("@ann", 1, "@@ann", 2));

    assertThat(run(0, "get", directory, "handles", "@@ann")).contains("\"value\":2");
  }

  @ParameterizedTest
  @EnumSource
  void rejectsAPrefixThatCannotMatchTheTypeOfTheKeys(Kind kind) {
    write(kind, "events", recordKeys(EventKey.class), ints(), Map.of(new EventKey("ann", 7), 1));
    write(
        kind, "numbers", StorageCodec.of(longs()::encode, longs()::decode), ints(), Map.of(7L, 1));

    assertThat(run(2, "count", directory, "events", "--prefix", "[7]")).contains("so write \"7\"");
    assertThat(run(2, "count", directory, "numbers", "--prefix", "7"))
        .contains("they are not text");
    assertThat(run(0, "count", directory, "events", "--prefix", "bob"))
        .isEqualToIgnoringNewLines("0");
  }
}

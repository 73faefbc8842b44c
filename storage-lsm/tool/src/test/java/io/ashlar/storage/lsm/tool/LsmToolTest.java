package io.ashlar.storage.lsm.tool;

import static io.ashlar.storage.lsm.tool.Tool.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Compression;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
class LsmToolTest {
  @TempDir Path temporary;
  private Path directory;

  @BeforeEach
  void makeAStore() {
    directory = temporary.resolve("db");
    try (LsmStore store = LsmStore.open(directory)) {
      store.put("owl".getBytes(UTF_8), "night".getBytes(UTF_8));
      store.deleteRange(new byte[] {1}, new byte[] {2});
      store.flush();
      store.put("lark".getBytes(UTF_8), "morning".getBytes(UTF_8));
      store.delete("owl".getBytes(UTF_8));
      store.write(
          new WriteBatch()
              .put("swift".getBytes(UTF_8), "here".getBytes(UTF_8), Instant.ofEpochSecond(60)));
    }
  }

  private Path table() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }

  @Test
  void showsTheLog() {
    assertThat(run(0, "dump-wal", directory.toString()))
        .contains("3 put \"lark\" = \"morning\"")
        .contains("4 delete \"owl\"")
        .contains("5 put \"swift\" = \"here\" until 1970-01-01T00:01:00Z");
  }

  @Test
  void failsIfItsOutputCannotBeWritten() {
    PrintWriter broken = new PrintWriter(new StringWriter());
    broken.close();
    StringWriter errors = new StringWriter();
    CommandLine command = LsmTool.commandLine().setOut(broken).setErr(new PrintWriter(errors));

    assertThat(command.execute("dump-wal", directory.toString())).isOne();
    assertThat(errors.toString()).contains("cannot write the output");
  }

  @Test
  void showsATable() throws IOException {
    assertThat(run(0, "dump-sst", table().toString()))
        .contains("1 entries")
        .contains("1 put \"owl\" = \"night\"")
        .contains("2 delete from 0x01 to 0x02")
        .doesNotContain("and more");
    assertThat(run(0, "dump-sst", table().toString(), "--entries", "0")).contains("and more");
  }

  @Test
  void showsTheManifest() {
    assertThat(run(0, "dump-manifest", directory.toString()))
        .contains("comparator ashlar.bytewise.v1")
        .contains("log durable up to byte ")
        .contains("+ table")
        .contains("level 0")
        .contains("last sequence 2");
  }

  @Test
  void showsAndDrawsTheLevels() throws IOException {
    Path picture = temporary.resolve("levels.svg");

    assertThat(run(0, "stats", directory.toString(), "--svg", picture.toString()))
        .contains("level  tables")
        .contains("    0       1");
    assertThat(picture)
        .content()
        .startsWith("<svg")
        .contains("level 6", "in 1 table<")
        .endsWith("</svg>\n");
  }

  @Test
  void drawsLargeAndEmptyStores() throws IOException {
    Path picture = temporary.resolve("levels.svg");
    Path large = temporary.resolve("large");
    LsmOptions options =
        LsmOptions.builder().compression(Compression.none()).tableBytes(1 << 20).build();
    try (LsmStore store = LsmStore.open(large, options)) {
      for (byte i = 0; i < 50; i++) {
        store.put(new byte[] {i}, new byte[100_000]);
      }
      store.compact();
    }
    run(0, "stats", large.toString(), "--svg", picture.toString());
    assertThat(picture).content().containsPattern(">4\\.\\d MiB in \\d tables<");

    Path empty = temporary.resolve("empty");
    LsmStore.open(empty).close();
    run(0, "stats", empty.toString(), "--svg", picture.toString());
    assertThat(picture).content().contains(">empty<").doesNotContain("NaN");
  }

  @Test
  void showsEntriesThatAreOnlyInTheLog() {
    Path empty = temporary.resolve("empty");
    LsmStore.open(empty).close();

    assertThat(run(0, "stats", empty.toString())).containsPattern("log +0 +0");
    assertThat(run(0, "stats", directory.toString())).containsPattern("log +[1-9]\\d* +3");
  }

  @Test
  void readsAStoreWhoseMergeOperatorIsUnknown() {
    MergeOperator last =
        new MergeOperator() {
          @Override
          public String name() {
            return "last.v1";
          }

          @Override
          public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
            return newer;
          }
        };
    LsmOptions options = LsmOptions.builder().mergeOperator(last).build();
    Path merging = temporary.resolve("merging");
    Path saved = temporary.resolve("saved");
    try (LsmStore store = LsmStore.open(merging, options)) {
      store.merge(new byte[] {1}, new byte[] {1});
      store.flush();
      store.merge(new byte[] {1}, new byte[] {2});
    }

    run(0, "stats", merging.toString());
    run(0, "verify", merging.toString());
    run(0, "repair", merging.toString(), saved.toString());

    try (LsmStore store = LsmStore.open(saved, options)) {
      assertThat(store.get(new byte[] {1})).containsExactly(2);
    }
  }

  @Test
  void findsCorruption() throws IOException {
    assertThat(run(0, "verify", directory.toString())).contains("as they were written");

    byte[] bytes = Files.readAllBytes(table());
    bytes[30] ^= 1;
    Files.write(table(), bytes);

    assertThat(run(1, "verify", directory.toString())).contains(".sst");
  }

  @Test
  void recoversIntactDataFromACorruptedStore() throws IOException {
    Files.write(table(), new byte[0]);
    Path saved = temporary.resolve("saved");

    assertThat(run(0, "repair", directory.toString(), saved.toString()))
        .contains(".sst: neither header nor footer is intact")
        .contains("what could be read is in " + saved);

    try (LsmStore store = LsmStore.open(saved)) {
      assertThat(store.get("lark".getBytes(UTF_8))).asString().isEqualTo("morning");
    }
    assertThat(run(1, "repair", directory.toString(), saved.toString())).contains("holds a store");
  }

  @Test
  void reportsInvalidArguments() {
    assertThat(run(2)).contains("which command?");
    assertThat(run(2, "verify", directory.toString(), "--comparator", "java.lang.String"))
        .contains("cannot instantiate java.lang.String as a KeyComparator");
    assertThat(run(1, "verify", temporary.resolve("none").toString())).contains("none");
    assertThat(run(1, "dump-sst", temporary.resolve("none").toString()))
        .contains("cannot open", "NoSuchFileException");
    assertThat(run(1, "stats", directory.toString(), "--svg", "/no/such/directory/levels.svg"))
        .contains("NoSuchFileException: /no/such/directory/levels.svg");
  }

  @Test
  void explainsEachCommand() {
    assertThat(run(0, "--version")).startsWith("Ashlar storage-lsm ");
    for (String command : LsmTool.commandLine().getSubcommands().keySet()) {
      assertThat(run(0, command, "--help")).startsWith("Usage: lsm " + command);
    }
  }

  @Test
  void readsTablesCompressedWithACustomCodec() {
    Path packed = temporary.resolve("packed");
    try (LsmStore store =
        LsmStore.open(packed, LsmOptions.builder().compression(new DeflateCodec()).build())) {
      store.put(new byte[100], new byte[100]);
      store.flush();
    }

    assertThat(run(1, "verify", packed.toString())).contains("codec 64");
    run(0, "verify", packed.toString(), "--codec", DeflateCodec.class.getName());
  }

  /** Scripts need the exit code to tell a corrupted log from an intact one. */
  @Test
  void dumpOfACorruptedLogEndsWithExitCodeOne() throws IOException {
    Path log = directory.resolve("000002.log");
    byte[] bytes = Files.readAllBytes(log);
    bytes[60] ^= 1;
    Files.write(log, bytes);

    assertThat(run(1, "dump-wal", directory.toString())).contains("is not valid");
  }
}

package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the LSM lab catches the classic mistakes, and explains them. */
@Tag("long")
class LsmLabTest {
  @TempDir Path folder;

  static List<LabMistake> classicMistakes() {
    return List.of(
        new LabMistake(
            "does not log a deletion",
            1,
            Map.of("write(Entry.tombstone(key));", "memTable.add(Entry.tombstone(key));"),
            "Log every put and delete"),
        new LabMistake(
            "takes an empty value for a tombstone",
            1,
            Map.of("return value == null;", "return value == null || value.isEmpty();"),
            "mark a tombstone with a flag"),
        new LabMistake(
            "empties the log after replaying it",
            1,
            Map.of("deleteUnlistedTables();", "deleteUnlistedTables(); log.recycle();"),
            "keep it until a flush"),
        new LabMistake(
            "deletes only from the memtable",
            2,
            Map.of(
                "entries.put(entry.key(), entry);\n    bytes",
                "entries.compute(entry.key(), (key, old) -> entry.isTombstone() ? null : entry); bytes"),
            "must put a tombstone into the memtable"),
        new LabMistake(
            "drops tombstones in a flush",
            2,
            Map.of("memTable.cursor(MIN_KEY)", "memTable.cursor(MIN_KEY).withoutTombstones()"),
            "A flush must write the tombstones too"),
        new LabMistake(
            "searches on after a tombstone",
            2,
            Map.of("entry == null && i <", "(entry == null || entry.isTombstone()) && i <"),
            "A tombstone must end the search"),
        new LabMistake(
            "searches the oldest table first",
            2,
            Map.of("tables.get(i)", "tables.get(tables.size() - 1 - i)"),
            "from the newest to the oldest"),
        new LabMistake(
            "sorts its tables as strings",
            2,
            Map.of(
                ".map(Long::valueOf)",
                ".sorted(java.util.Comparator.reverseOrder()).map(Long::valueOf)"),
            "10 sorts before 9"),
        new LabMistake(
            "lets the oldest entry win a merge",
            2,
            Map.of("thenComparing(Head::age)", "thenComparing(head -> -head.age())"),
            "the merge must keep the newest entry"),
        new LabMistake(
            "begins a scan in the next block",
            2,
            Map.of("index.floorKey(from)", "index.ceilingKey(from)"),
            "the block that can contain the lower bound"),
        new LabMistake(
            "includes the upper bound",
            2,
            Map.of("compareTo(bound) < 0", "compareTo(bound) <= 0"),
            "excludes its upper bound"),
        new LabMistake(
            "deletes the log before its table is committed",
            2,
            Map.of("commit(next);\n    log.recycle();", "log.recycle(); commit(next);"),
            "only then delete the log"),
        new LabMistake(
            "does not fsync a table",
            2,
            Map.of("out.flush();\n      file.force(true);", "out.flush();"),
            "An fsync of a file is missing"),
        new LabMistake(
            "does not fsync the directory after a rename",
            2,
            Map.of("Directories.sync(directory); // The caller", "//"),
            "An fsync of the directory is missing"),
        new LabMistake(
            "does not fsync a table's name",
            2,
            Map.of("Directories.sync(directory); // The manifest", "//"),
            "an fsync of the directory or of a file is missing"),
        new LabMistake(
            "overwrites the manifest in place",
            2,
            Map.of("NAME + \".next\"", "NAME"),
            "one atomic step"),
        new LabMistake(
            "keeps a half-written table",
            2,
            Map.of("deleteUnlistedTables();", ""),
            "Delete unfinished and obsolete files"),
        new LabMistake(
            "never leaves its log",
            2,
            Map.of("if (memTable.isEmpty())", "if (true)"),
            "move the entries out of the log"),
        new LabMistake(
            "indexes every key",
            2,
            Map.of("BLOCK_BYTES = 4096", "BLOCK_BYTES = 1"),
            "one key for each block"),
        new LabMistake(
            "reads a whole table for a get",
            2,
            Map.of("BLOCK_BYTES = 4096", "BLOCK_BYTES = 1 << 30"),
            "read only the one block"),
        new LabMistake(
            "never flushes by itself",
            2,
            Map.of("memTable.bytes() >= memTableBytes", "false"),
            "The log keeps growing"),
        new LabMistake(
            "deletes the inputs before the commit",
            3,
            Map.of(
                "commit(List.of(output));",
                "",
                "input.number()));\n    }",
                "input.number())); } commit(List.of(output));"),
            "only then delete them"),
        new LabMistake(
            "keeps tombstones in a compaction",
            3,
            Map.of("merge(MIN_KEY).withoutTombstones()", "merge(MIN_KEY)"),
            "leave the tombstones out"),
        new LabMistake(
            "keeps the inputs of a compaction",
            3,
            Map.of("Files.delete(tableFile(input.number()));", ""),
            "delete the inputs"),
        new LabMistake(
            "omits tombstones from the filter",
            2,
            Map.of("keys.add(entry.key());", "if (!entry.isTombstone()) keys.add(entry.key());"),
            "must contain the keys of tombstones"),
        new LabMistake(
            "ignores the filter",
            4,
            Map.of(" || !filter.mayContain(key)", ""),
            "consult it before you read a block"),
        new LabMistake(
            "has a filter of a fixed size",
            4,
            Map.of("keys.size() * BITS_PER_KEY", "2_000 * BITS_PER_KEY"),
            "sized for its number of keys"),
        new LabMistake(
            "hashes only the start of a key",
            4,
            Map.of("key.hashCode()", "key.substring(0, 4).hashCode()"),
            "of the whole key"),
        new LabMistake(
            "counts only the keys of the memtable",
            2,
            Map.of("entry.value().length()", "0"),
            "must include the values"),
        new LabMistake(
            "numbers a table by counting the others",
            3,
            Map.of(
                "tables.stream().mapToLong(TableReader::number).max().orElse(0)", "tables.size()"),
            "a file name that is used again"));
  }

  @ParameterizedTest
  @MethodSource("classicMistakes")
  void classicMistakeIsExplained(LabMistake mistake) throws Exception {
    assertThat(mistake.failureIn(Exercise.LSM_LAB, folder))
        .containsSubsequence("expected", "The history was", "Likely mistake", mistake.advice());
  }

  static List<Named<Map<String, String>>> correctVariations() {
    return List.of(
        named(
            "large blocks, no buffer, and a flush when it closes",
            Map.of(
                "BLOCK_BYTES = 4096",
                "BLOCK_BYTES = 16_384",
                "new BufferedOutputStream(Channels.newOutputStream(file))",
                "Channels.newOutputStream(file)",
                "log.close();",
                "flush(); log.close();")),
        named(
            "small blocks, automatic compactions, and a flush when it opens",
            Map.of(
                "BLOCK_BYTES = 4096",
                "BLOCK_BYTES = 1024",
                "    recover();",
                "recover(); flush();",
                "    memTable = new MemTable();",
                "memTable = new MemTable(); if (tables.size() > 3) compact();")));
  }

  @ParameterizedTest
  @MethodSource("correctVariations")
  void correctVariationPasses(Map<String, String> changes) throws Exception {
    Grade grade = ChangedSolution.grade(Exercise.LSM_LAB, changes, folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
  }

  @Test
  void compactionIsToDoAfterTheFirstTwoPhases() throws Exception {
    String header = "void compact() throws IOException {";
    String todo = "if (true) throw new io.ashlar.examples.course.homework.Todo(\"Merge.\");";

    Grade grade = ChangedSolution.grade(Exercise.LSM_LAB, Map.of(header, header + todo), folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.TO_DO);
    assertThat(grade.details()).contains("Phase 2 (tables) passed.", "Hint: Merge.");
  }
}

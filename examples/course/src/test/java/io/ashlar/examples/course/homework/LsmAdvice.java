package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.LsmStep.Kind;
import io.ashlar.testkit.files.CrashPolicy;

/**
 * Infers the likely mistake from a symptom. A store is compared with its model after every step, so
 * the last step is the one that went wrong.
 */
final class LsmAdvice {
  static final String FORMAT =
      "The bytes are not read as they were written. Count lengths in bytes, not in"
          + " characters, and mark a tombstone with a flag, because a value can be any text,"
          + " even an empty one.";
  static final String EXCEPTION =
      "Start at the line that threw. Consider an empty memtable or table, a key"
          + " before the first or after the last block, an entry larger than a block, a"
          + " negative hash, a length counted in characters, and a file name that is used"
          + " again after a restart.";
  static final String SCAN_BOUNDS =
      "A scan includes its lower bound, excludes its upper bound, and returns each"
          + " key once and in ascending order. It returns no tombstones.";
  static final String LEFTOVERS =
      "The recovery looked right, but the power loss has left something behind."
          + " Delete unfinished and obsolete files when the store opens, cut off a torn"
          + " record before you append, and keep the log until its entries are in a table.";

  enum Symptom {
    DELETED_VALUE,
    OLD_VALUE,
    MISSING_VALUE
  }

  private LsmAdvice() {}

  /** Explains a wrong result of get for a key that a scan reads correctly. */
  static String forGet(Symptom symptom) {
    return "A scan gets this key right, so the data is intact. "
        + switch (symptom) {
          case OLD_VALUE ->
              "Search the memtable first, and then the tables from the newest to the oldest."
                  + " If you do, the index or the filter has missed the newest entry.";
          case DELETED_VALUE ->
              "A tombstone must end the search, so tell it apart from a key that a table"
                  + " lacks. A Bloom filter must contain the keys of tombstones too.";
          case MISSING_VALUE ->
              "Search every table, in the last block whose first key is not greater than the"
                  + " key, up to that block's end. A Bloom filter must contain every key, and use"
                  + " the same hashes and size when it is read back.";
        };
  }

  /** Explains a wrong result of a scan for a key that get reads correctly. */
  static String forScan(Symptom symptom) {
    return "get finds the right result, so the data is intact. "
        + switch (symptom) {
          case OLD_VALUE ->
              "When several sources have a key, the merge must keep the newest entry.";
          case DELETED_VALUE ->
              "Merge first, and drop tombstones afterwards, or they hide nothing.";
          case MISSING_VALUE ->
              "A scan must merge the memtable and all tables. In each, it starts in the block"
                  + " that can contain the lower bound, which is inclusive, and goes on through the"
                  + " following blocks.";
        };
  }

  /** Explains a step after which neither get nor a scan finds the right result. */
  static String forStep(Kind kind, Symptom symptom) {
    return switch (kind) {
      case PUT -> "A put must replace the key's entry in the memtable, which reads consult first.";
      case DELETE ->
          "A delete must put a tombstone into the memtable, even if that lacks the key."
              + " Merely removing the key lets an older value in a table return.";
      case FLUSH ->
          switch (symptom) {
            case DELETED_VALUE ->
                "A flush must write the tombstones too, because older tables may have their"
                    + " keys.";
            case OLD_VALUE ->
                "A new table must get every entry of the memtable, and be searched before all"
                    + " older tables, from the newest to the oldest."
                    + " Its number must be the highest, even after a compaction and a restart.";
            case MISSING_VALUE ->
                "A flush must write and index every entry, including the last block and the"
                    + " write that filled the memtable. Its file needs a name that no other table has,"
                    + " even after a restart.";
          };
      case COMPACT ->
          switch (symptom) {
            case DELETED_VALUE ->
                "A compaction may drop a tombstone only together with all older values of its"
                    + " key. Merge all tables first, and drop tombstones afterwards.";
            case OLD_VALUE, MISSING_VALUE ->
                "A compaction must keep the newest entry of each key, from all of its inputs."
                    + " It must not rely on a highest possible key.";
          };
      case RESTART ->
          "Log every put and delete, replay the log in order, and keep it until a flush."
              + " If there are tables, open exactly the current ones in the order of their age:"
              + " a directory lists its files in any order, and as a string, 10 sorts before 9."
              + " A new table needs a higher number than any existing one, even after a compaction.";
    };
  }

  /**
   * Explains a power loss. The policies are tried from the mildest on, so the first one that fails
   * tells a wrong order of steps from a missing fsync.
   */
  static String forPowerLoss(Kind kind, CrashPolicy policy) {
    return switch (policy) {
      case PROCESS_KILL -> "No fsync can cure this, because nothing was lost. " + safeOrderOf(kind);
      case ENTRIES_LOST ->
          "An fsync of the directory is missing. A created or renamed file keeps its name"
              + " only after Directories.sync, so call that before you rely on the file.";
      case LOSE_UNSYNCED ->
          kind == Kind.PUT || kind == Kind.DELETE
              ? "Sync the log before a put or delete returns."
              : "An fsync of a file is missing or too late. Flush any buffer and force each new"
                  + " file before you rename it, list it in a manifest, or delete the log or the"
                  + " tables that it replaces.";
      default ->
          "Unsynced changes reach the disk in any order, so an fsync of the directory or"
              + " of a file is missing between two steps that depend on each other."
              + " "
              + safeOrderOf(kind);
    };
  }

  private static String safeOrderOf(Kind kind) {
    return switch (kind) {
      case PUT, DELETE -> "A write must be one record, which is in the log before it returns.";
      case FLUSH ->
          "Write the table, make it part of the store in one atomic step such as a"
              + " rename, and only then delete the log. Recovery must ignore a half-written"
              + " file.";
      case COMPACT ->
          "Replace the inputs with the finished output in one atomic step, such as"
              + " renaming a manifest, and only then delete them. Recovery must ignore an input"
              + " that is left over, because the tombstones that hid its values are gone.";
      case RESTART ->
          "Opening and closing can be interrupted too, so they must not delete or"
              + " overwrite the only copy of an entry.";
    };
  }
}

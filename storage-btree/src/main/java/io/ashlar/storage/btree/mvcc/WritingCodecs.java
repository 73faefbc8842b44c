package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.log.codec.CodecNotes;
import io.ashlar.storage.log.codec.CodecUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The codecs with which a transaction has put entries. Its commit adds their notes under the commit
 * lock, so transactions that create the same tree do not conflict. Not thread-safe.
 */
final class WritingCodecs {
  private final WriteSet writes;
  private final Map<String, CodecUse> byTree = new HashMap<>(2);

  /** The codecs that have put entries into a tree after other ones, and may add a version. */
  private Set<CodecUse> laterWriters = Set.of();

  /**
   * The codecs that were last stored in the map. Most transactions need no lookup because of it.
   */
  private @Nullable CodecUse last;

  WritingCodecs(WriteSet writes) {
    this.writes = writes;
  }

  /** Registers the codecs of the next put. */
  void add(CodecUse writer, PageTree snapshot) {
    if (writer == last) {
      return;
    }
    CodecUse earlier = byTree.get(writer.name());
    if (earlier != null && earlier != writer && hasPuts(earlier)) {
      requireCompatible(writer, snapshot);
      if (!laterWriters.contains(writer)) {
        laterWriters = new LinkedHashSet<>(laterWriters);
        laterWriters.add(writer);
      }
    } else {
      byTree.put(writer.name(), writer);
      last = writer;
    }
  }

  /** Throws an exception if codecs would misread what the transaction has put. */
  void requireCompatible(CodecUse reader, PageTree snapshot) {
    CodecUse writer = reader == last ? last : byTree.get(reader.name());
    if (writer != null
        && writer != reader
        && reader.contradicts(writer)
        && hasPuts(writer)
        && !CodecNotes.isUnchecked(reader, new NotedTree(snapshot, writes))) {
      reader.requireCompatible(writer);
    }
  }

  private boolean hasPuts(CodecUse writer) {
    return writes.firstPut(NotedTree.rangeOf(writer.name())) != null;
  }

  /** Adds the notes that the puts need in the version after the latest one. */
  void addNotes(CodecNotes notes, Version latest) {
    for (CodecUse writer : byTree.values()) {
      if (!notes.isRecorded(writer) || !laterWriters.isEmpty()) {
        List<CodecUse> writers = new ArrayList<>(byTree.values());
        // A contradicting writer was accepted only if its entries are gone, or have no note.
        laterWriters.stream()
            .filter(later ->
                writers.stream()
                    .noneMatch(each -> each.name().equals(later.name()) && each.contradicts(later)))
            .forEachOrdered(writers::add);
        writers.removeIf(each -> !writes.finallyPutsInto(NotedTree.rangeOf(each.name())));
        notes.record(
            writers,
            latest.number,
            new NotedTree(latest.tree, writes),
            (id, note) -> writes.put(Cell.of(NotedTree.keyOf(id), note)));
        return;
      }
    }
  }
}

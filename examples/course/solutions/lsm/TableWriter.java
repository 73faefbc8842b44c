package io.ashlar.examples.course.homework.lsm;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Writes a table of up to 2 GB in one pass.
 *
 * <pre>
 * block | block | ... | index | Bloom filter | position of the index
 * </pre>
 *
 * <p>A block is a run of sorted entries. The index is sparse: it has only the first key and the
 * position of each block, so it fits into memory. It comes after the blocks because it is not known
 * before.
 */
final class TableWriter {
  private static final int BLOCK_BYTES = 4096;

  private TableWriter() {}

  /** Writes a new file and makes its content durable, but not its name. */
  static void write(Path path, Cursor entries) throws IOException {
    try (FileChannel file = FileChannel.open(path, CREATE_NEW, WRITE)) {
      var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      NavigableMap<String, Integer> index = new TreeMap<>();
      List<String> keys = new ArrayList<>();
      for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
        if (index.isEmpty() || out.size() - index.lastEntry().getValue() >= BLOCK_BYTES) {
          index.put(entry.key(), out.size());
        }
        out.write(entry.encode());
        keys.add(entry.key()); // Tombstones too: a get that skipped one would find an old value.
      }
      int indexPosition = out.size();
      writeIndex(index, out);
      BloomFilter.of(keys).write(out);
      out.writeInt(indexPosition);
      out.flush();
      file.force(true);
    }
  }

  private static void writeIndex(Map<String, Integer> index, DataOutput out) throws IOException {
    out.writeInt(index.size());
    for (Map.Entry<String, Integer> block : index.entrySet()) {
      out.writeUTF(block.getKey());
      out.writeInt(block.getValue());
    }
  }
}

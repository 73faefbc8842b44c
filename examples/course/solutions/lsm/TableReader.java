package io.ashlar.examples.course.homework.lsm;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;

/** An open table in the format of {@link TableWriter}. Only its index and filter are in memory. */
final class TableReader implements Closeable {
  private final long number;
  private final FileChannel file;
  private final int indexPosition;
  private final BloomFilter filter;

  /** The position of each block, by its first key. */
  private final NavigableMap<String, Integer> index = new TreeMap<>();

  TableReader(Path path, long number) throws IOException {
    this.number = number;
    file = FileChannel.open(path);
    long footerPosition = file.size() - Integer.BYTES;
    indexPosition = read(footerPosition, file.size()).readInt();
    DataInputStream in = read(indexPosition, footerPosition);
    for (int blocks = in.readInt(); blocks > 0; blocks--) {
      index.put(in.readUTF(), in.readInt());
    }
    filter = BloomFilter.read(in);
  }

  long number() {
    return number;
  }

  /** Returns the entry of a key, which may be a tombstone, or null. Reads at most one block. */
  Entry get(String key) throws IOException {
    String firstKey = index.floorKey(key);
    if (firstKey == null || !filter.mayContain(key)) {
      return null;
    }
    return readBlock(firstKey).get(key);
  }

  /** Returns the entries from a lower bound on. Each block is read when the cursor reaches it. */
  Cursor cursor(String from) {
    String firstKey = Objects.requireNonNullElse(index.floorKey(from), from);
    Iterator<String> blocks = index.tailMap(firstKey, true).keySet().iterator();
    Queue<Entry> unread = new ArrayDeque<>();
    return () -> {
      while (unread.isEmpty() && blocks.hasNext()) {
        unread.addAll(readBlock(blocks.next()).tailMap(from, true).values());
      }
      return unread.poll();
    };
  }

  private NavigableMap<String, Entry> readBlock(String firstKey) throws IOException {
    Map.Entry<String, Integer> next = index.higherEntry(firstKey);
    DataInputStream in = read(index.get(firstKey), next == null ? indexPosition : next.getValue());
    NavigableMap<String, Entry> entries = new TreeMap<>();
    while (in.available() > 0) {
      Entry entry = Entry.read(in);
      entries.put(entry.key(), entry);
    }
    return entries;
  }

  private DataInputStream read(long start, long end) throws IOException {
    byte[] bytes = Channels.newInputStream(file.position(start)).readNBytes((int) (end - start));
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}

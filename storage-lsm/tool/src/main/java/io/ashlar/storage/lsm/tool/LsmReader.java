package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecNote;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.entry.NoteKeys;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the typed views of an LSM store. The empty name has all raw keys, including those of views,
 * because a key that the application wrote directly can look like one of them.
 */
final class LsmReader implements StoreReader {
  private static final String RAW = "";

  /** A view's key begins with this byte and the length of the view's name. */
  private static final byte VIEW_MARKER = (byte) 0xFF;

  private static final int HEADER_BYTES = 2;

  private final LsmStore store;

  /**
   * Whether the store has the default order. Otherwise it has no views, and a prefix is no range.
   */
  private final boolean isBytewise;

  LsmReader(LsmStore store, KeyComparator order) {
    this.store = store;
    isBytewise = order.equals(KeyComparator.bytewise());
  }

  @Override
  public List<String> names() {
    Set<String> names = new TreeSet<>();
    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      while (iterator.isValid()) {
        byte[] key = iterator.key();
        String name = nameOf(key);
        names.add(name);
        if (!isBytewise) {
          break;
        } else if (!name.equals(RAW)) {
          skipView(iterator, name);
        } else if (key.length == 0 || key[0] != VIEW_MARKER) {
          iterator.seek(new byte[] {VIEW_MARKER});
        } else {
          iterator.next();
        }
      }
    }
    return List.copyOf(names);
  }

  private String nameOf(byte[] key) {
    if (!isBytewise
        || key.length < HEADER_BYTES
        || key[0] != VIEW_MARKER
        || key[1] == VIEW_MARKER) {
      return RAW;
    }
    int end = HEADER_BYTES + Byte.toUnsignedInt(key[1]);
    return end > key.length ? RAW : Text.of(Arrays.copyOfRange(key, HEADER_BYTES, end)).orElse(RAW);
  }

  private byte[] rawKey(String name, byte[] key) {
    return name.equals(RAW)
        ? key
        : store.typed(name, StorageCodec.bytes(), StorageCodec.bytes()).rawKey(key);
  }

  private void skipView(LsmIterator iterator, String name) {
    byte[] end = rawKey(name, new byte[0]);
    end[end.length - 1]++; // No byte of UTF-8 is 0xFF, so nothing is carried.
    iterator.seek(end);
  }

  @Override
  public CodecNote note(String name) {
    if (name.equals(RAW)) {
      return CodecNote.NONE;
    }
    byte[] key = NoteKeys.of(CodecNote.idOf(name));
    ReadOptions onlyThatKey =
        ReadOptions.ofDefaults().from(key).to(Arrays.copyOf(key, key.length + 1));
    try (LsmIterator iterator = store.iterator(onlyThatKey)) {
      iterator.seekToFirst();
      return iterator.isValid() ? CodecNote.decode(iterator.value()) : CodecNote.NONE;
    }
  }

  @Override
  public boolean has(String name) {
    return name.equals(RAW) || names().contains(name);
  }

  @Override
  public void scan(String name, byte[] prefix, Predicate<Entry> visitor) {
    scan(name, prefix, key -> name, visitor);
  }

  @Override
  public void scanUnshared(String name, byte[] prefix, Predicate<Entry> visitor) {
    scan(name, prefix, key -> name.equals(RAW) ? nameOf(key) : name, visitor);
  }

  private void scan(
      String name, byte[] prefix, Function<byte[], String> ownerOf, Predicate<Entry> visitor) {
    byte[] rawPrefix = rawKey(name, prefix);
    int nameBytes = rawPrefix.length - prefix.length;
    ReadOptions all = ReadOptions.ofDefaults();
    try (LsmIterator iterator = store.iterator(isBytewise ? all.prefix(rawPrefix) : all)) {
      iterator.seekToFirst();
      while (iterator.isValid()) {
        byte[] key = iterator.key();
        String owner = ownerOf.apply(key);
        if (!owner.equals(name)) {
          skipView(iterator, owner);
          continue;
        }
        Entry entry =
            new Entry(
                Arrays.copyOfRange(key, nameBytes, key.length),
                iterator::value,
                iterator.expiresAt());
        if (StoreReader.startsWith(key, rawPrefix) && !visitor.test(entry)) {
          return;
        }
        iterator.next();
      }
    }
  }

  @Override
  public void close() {
    store.close();
  }
}

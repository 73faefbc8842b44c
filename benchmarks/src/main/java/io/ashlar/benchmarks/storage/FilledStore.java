package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A store with numbered entries, each a 16-byte key and a 100-byte value, in a folder that is
 * deleted when it is closed. Thread-safe.
 */
public final class FilledStore implements AutoCloseable {
  private static final int BATCH = 1_000;

  private final TemporaryFolder folder;
  private final MeasuredStore store;
  private final int entries;

  public FilledStore(String library, int entries, boolean sync, int memoryMiB) throws Exception {
    this.entries = entries;
    folder = new TemporaryFolder();
    store = MeasuredStore.open(library, folder.path(), sync, (long) memoryMiB << 20);
    for (int first = 0; first < entries; first += BATCH) {
      commit(IntStream.range(first, Math.min(first + BATCH, entries)).toArray());
    }
    // Update a tenth of the entries at random. After a sorted load alone, an LSM tree would have no
    // overlapping tables, and its reads would be unrealistically fast.
    SplittableRandom random = new SplittableRandom(1);
    for (int updated = 0; updated < entries / 10; updated += BATCH) {
      commit(random.ints(BATCH, 0, entries).toArray());
    }
    store.settle();
  }

  /** Returns the key of an entry. Keys are in the order of their numbers. */
  public static byte[] key(int number) {
    return ByteBuffer.allocate(MeasuredStore.KEY_BYTES)
        .putInt(MeasuredStore.KEY_BYTES - Integer.BYTES, number)
        .array();
  }

  /** Returns a new value. Half of it is random, so it compresses to about half its size. */
  public static byte[] newValue() {
    ByteBuffer value = ByteBuffer.allocate(MeasuredStore.VALUE_BYTES);
    while (value.position() + Long.BYTES <= MeasuredStore.VALUE_BYTES / 2) {
      value.putLong(ThreadLocalRandom.current().nextLong());
    }
    return value.array();
  }

  /** Overwrites the entries with these numbers in one commit. */
  public void commit(int... numbers) throws Exception {
    byte[][] keys = new byte[numbers.length][];
    byte[][] values = new byte[numbers.length][];
    for (int i = 0; i < numbers.length; i++) {
      keys[i] = key(numbers[i]);
      values[i] = newValue();
    }
    store.commit(keys, values);
  }

  public int randomEntry() {
    return ThreadLocalRandom.current().nextInt(entries);
  }

  /** Returns a random key that has at least this many entries after it. */
  public byte[] randomStart(int count) {
    return key(ThreadLocalRandom.current().nextInt(entries - count));
  }

  public MeasuredStore store() {
    return store;
  }

  public MeasuredStore.Reader reader() throws Exception {
    return store.reader();
  }

  @Override
  public void close() throws IOException {
    store.close();
    folder.close();
  }
}

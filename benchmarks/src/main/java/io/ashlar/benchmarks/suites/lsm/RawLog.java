package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.suites.log.RawFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The physical limit of a write that is fsynced to disk: see {@link RawFile}. Only the last entry
 * can be read. For one thread.
 */
public final class RawLog implements StoreSubject {
  private final RawFile file = new RawFile();
  private byte[] lastKey = {};
  private byte[] lastValue = {};

  /** Creates a log that is not open yet. */
  public RawLog() {}

  @Override
  public void open(Path folder, Settings settings) {
    file.open(folder, true, (bytes, offset, length) -> {});
  }

  @Override
  public void put(byte[] key, byte[] value) {
    file.forceAll(key, value);
    lastKey = key.clone();
    lastValue = value;
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    file.forceAll(Stream.of(keys, values).flatMap(Arrays::stream).toArray(byte[][]::new));
  }

  @Override
  public int get(byte[] key, byte[] target) {
    if (!Arrays.equals(key, lastKey)) {
      return -1;
    }
    System.arraycopy(lastValue, 0, target, 0, lastValue.length);
    return lastValue.length;
  }

  @Override
  public void delete(byte[] key) {
    throw new UnsupportedOperationException("a log only");
  }

  @Override
  public int getAll(List<byte[]> keys) {
    throw new UnsupportedOperationException("a log only");
  }

  @Override
  public Walk walk() {
    throw new UnsupportedOperationException("a log only");
  }

  /** Does nothing: there is no background work. */
  @Override
  public void settle() {}

  @Override
  public void close() {
    file.close();
  }
}

package io.ashlar.benchmarks.storage.adapter;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.DataType;

/**
 * The setup of H2's MVStore in all adapters. It keeps its default of committing in the background
 * once a second, so a kill loses the latest writes. It returns the objects that it has cached,
 * without copying or decoding them.
 */
final class MvStores {
  /** A key type that compares unsigned bytes, because MVStore's own array type has no order. */
  static final DataType<byte[]> KEYS =
      new BasicDataType<>() {
        @Override
        public int compare(byte[] a, byte[] b) {
          return Arrays.compareUnsigned(a, b);
        }

        @Override
        public int getMemory(byte[] key) {
          return ByteArrayDataType.INSTANCE.getMemory(key);
        }

        @Override
        public void write(WriteBuffer out, byte[] key) {
          ByteArrayDataType.INSTANCE.write(out, key);
        }

        @Override
        public byte[] read(ByteBuffer in) {
          return ByteArrayDataType.INSTANCE.read(in);
        }

        @Override
        public byte[][] createStorage(int size) {
          return new byte[size][];
        }
      };

  private MvStores() {}

  static MVStore open(Path folder, long memoryBytes) {
    return new MVStore.Builder()
        .fileName(folder.resolve("data").toString())
        .cacheSize((int) (memoryBytes >> 20))
        .open();
  }
}

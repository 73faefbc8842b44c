package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What is called millions of times a second makes no garbage. */
@Isolated("Other tests would delay the compiler, on which it depends what is allocated.")
@Tag("long")
class AllocationTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int KEYS = 20_000;
  private static final int WARM_UP = 3;

  @TempDir Path directory;
  private LsmStore store;
  private final byte[] key = new byte[Integer.BYTES];
  private final byte[] value = new byte[100];

  @BeforeEach
  void fill() {
    store =
        LsmStore.open(
            directory, Buffered.options().memoryBytes(128 << 20).memTableBytes(16 << 20).build());
    for (int i = 0; i < KEYS; i++) {
      store.put(key(i), value);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private byte[] key(int number) {
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (number >>> (24 - 8 * i));
    }
    return key;
  }

  /** Bytes for each key, once the code has run a few times. */
  private static double bytes(Runnable overAllKeys) {
    for (int i = 0; i < WARM_UP; i++) {
      overAllKeys.run();
    }
    long before = THREADS.getCurrentThreadAllocatedBytes();
    overAllKeys.run();
    return (THREADS.getCurrentThreadAllocatedBytes() - before) / (double) KEYS;
  }

  private void getAll() {
    for (int i = 0; i < KEYS; i++) {
      assertFound(store.get(key(i), value));
    }
  }

  private static void assertFound(int length) {
    if (length != 100) {
      throw new AssertionError("length=" + length);
    }
  }

  @Test
  void aLookupIntoAnArrayAllocatesNothing() {
    assertThat(bytes(this::getAll)).as("in a memtable").isLessThan(1);

    store.compact();

    assertThat(bytes(this::getAll)).as("in a cached table").isLessThan(1);
  }

  @Test
  void aLookupWithAReaderDoesNotCopyTheValue() {
    store.put(key(0), ByteBuffer.allocate(1_000_000).putLong(7).array());

    long before = THREADS.getCurrentThreadAllocatedBytes();
    Long header = store.get(key(0), ByteBuffer::getLong);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

    assertThat(header).isEqualTo(7);
    assertThat(allocated).as("less than a copy of the value").isLessThan(1_000_000);
  }

  @Test
  void aStepOfAnIteratorAllocatesNothing() {
    store.compact();
    try (LsmIterator iterator = store.iterator()) {
      Runnable walk =
          () -> {
            int count = 0;
            for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
              assertFound(iterator.value(value));
              count += iterator.key(key);
            }
            assertThat(count).isEqualTo(4 * KEYS);
          };

      assertThat(bytes(walk)).isLessThan(1);
    }
  }

  /** The memtable takes memory in large pieces, which it gives on when it is flushed. */
  @Test
  void aWriteAllocatesOnlyMemTableSpace() {
    Runnable put =
        () -> {
          for (int i = 0; i < KEYS; i++) {
            store.put(key(i), value);
          }
        };
    bytes(put);
    store.flush();
    store.flush();

    assertThat(bytes(put)).isLessThan(200);
  }
}

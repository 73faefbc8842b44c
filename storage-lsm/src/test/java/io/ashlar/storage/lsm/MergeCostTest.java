package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.generated.StoreModel;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A list that merges have built is folded with work that grows about as the list does. Folding its
 * 10,000 elements one by one would copy it 5,000 times.
 */
class MergeCostTest extends InMemoryStoreFixture {
  private static final int ELEMENTS = 10_000;
  private static final byte[] KEY = key(1);

  private final ByteArrayOutputStream list = new ByteArrayOutputStream();
  private long copiedBytes;

  /** The operator fails on this operand, if there is one. */
  private byte @Nullable [] unreadable;

  private final MergeOperator append =
      new MergeOperator() {
        @Override
        public String name() {
          return "append.v1";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          if (unreadable != null
              && (Arrays.equals(older, unreadable) || Arrays.equals(newer, unreadable))) {
            throw new IllegalArgumentException("unreadable operand");
          }
          byte[] both = StoreModel.APPEND.merge(key, older, newer);
          copiedBytes += both.length;
          return both;
        }
      };

  enum Reader {
    GET,
    SCAN,
    BACKWARD_SCAN,
    FLUSH
  }

  @ParameterizedTest
  @EnumSource
  void eachElementIsCopiedALogarithmicNumberOfTimes(Reader reader) {
    try (LsmStore store = storeWithList(ELEMENTS)) {
      assertThat(read(store, reader)).isEqualTo(list.toByteArray());

      assertThat(copiedBytes / list.size()).isBetween(1L, 18L);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 31, 32, 77, 98, 99})
  void aCompactionKeepsTheOrderOfOperandsAroundOneThatFails(int failing) {
    try (LsmStore store = storeWithList(100)) {
      unreadable = noise(failing, 72);
      store.compact();
      unreadable = null;

      assertThat(store.stats().levels().stream().mapToLong(LsmStats.Level::entries).sum())
          .as("the operand, and those on each side of it")
          .isBetween(2L, 3L);
      assertThat(store.get(KEY)).isEqualTo(list.toByteArray());
    }
  }

  private LsmStore storeWithList(int elements) {
    LsmStore store =
        LsmStore.open(directory, options().memoryBytes(64 << 20).mergeOperator(append).build());
    for (int i = 0; i < elements; i++) {
      byte[] element = noise(i, 72);
      list.writeBytes(element);
      store.merge(KEY, element);
    }
    return store;
  }

  private static byte @Nullable [] read(LsmStore store, Reader reader) {
    if (reader == Reader.FLUSH) {
      store.flush();
    }
    if (reader == Reader.GET || reader == Reader.FLUSH) {
      return store.get(KEY);
    }
    try (LsmIterator entries = store.iterator()) {
      if (reader == Reader.SCAN) {
        entries.seekToFirst();
      } else {
        entries.seekToLast();
      }
      return entries.value();
    }
  }
}

package io.ashlar.storage.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a user plugs in may fail: for one key then, not for the store. */
class UserCodeTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/db");

  /** Fails for keys of less than four bytes, and for the number 199 when told to. */
  private static final class ByNumber implements KeyComparator {
    private boolean fails;

    @Override
    public String name() {
      return "number.v1";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      if (fails && number(a, aOffset, aLength) == 199) {
        throw new IllegalStateException("told to fail");
      }
      return Integer.compare(number(a, aOffset, aLength), number(b, bOffset, bLength));
    }

    private static int number(byte[] key, int offset, int length) {
      return ByteBuffer.wrap(key, offset, length).slice().getInt();
    }
  }

  private static final class IgnoringCase implements KeyComparator {
    @Override
    public String name() {
      return "ignoring-case.v1";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      return new String(a, aOffset, aLength, UTF_8)
          .compareToIgnoreCase(new String(b, bOffset, bLength, UTF_8));
    }
  }

  /** Adds numbers, and fails where one has not four bytes. */
  private static final MergeOperator SUM =
      new MergeOperator() {
        @Override
        public String name() {
          return "sum.v1";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          int sum = older == null ? 0 : ByteBuffer.wrap(older).getInt();
          return number(sum + ByteBuffer.wrap(newer).getInt());
        }
      };

  private static LsmOptionsBuilder small() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(16 << 10)
        .random(SeededRandom.of(1))
        .executor(Runnable::run);
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @Test
  void aKeyThatTheComparatorCannotCompareIsRejected() {
    LsmOptions options = small().comparator(new ByNumber()).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(number(1), number(1));

      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.put(new byte[3], number(2)))
          .withMessage("the comparator number.v1 cannot compare 0x000000");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.write(new WriteBatch().deleteRange(number(1), new byte[3])));
      store.put(number(2), number(2));
    }

    try (LsmStore store = LsmStore.open(directory, options)) {
      assertThat(store.get(number(2))).isEqualTo(number(2));
    }
  }

  @Test
  void differentKeysThatCompareAsEqualStayDistinct() {
    LsmOptions options = small().comparator(new IgnoringCase()).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      for (String key : List.of("owl", "Lark", "Owl", "lark")) {
        store.put(key.getBytes(UTF_8), key.getBytes(UTF_8));
      }
      store.compact();

      assertThat(store.get("owl".getBytes(UTF_8))).asString().isEqualTo("owl");
      List<String> keys = new ArrayList<>();
      try (LsmIterator iterator = store.iterator()) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          keys.add(new String(iterator.key(), UTF_8));
        }
      }
      assertThat(keys).containsExactly("Lark", "lark", "Owl", "owl");
    }
  }

  @Test
  @Timeout(60)
  void aThrowingComparatorLeavesNoWriterWaiting() {
    ByNumber order = new ByNumber();
    try (LsmStore store = LsmStore.open(directory, small().comparator(order).build())) {
      for (int i = 0; i < 200; i++) {
        store.delete(number(i));
      }
      try (LsmIterator iterator = store.iterator()) {
        iterator.seekToFirst(); // Notes that nothing is there.
      }
      store.flush();
      order.fails = true;

      assertThatThrownBy(() -> store.put(number(7), number(7))).hasMessage("told to fail");

      assertThatThrownBy(() -> store.put(number(8), number(8)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("told to fail");
    }
  }

  @Test
  void anInvalidOperandAffectsOnlyItsOwnKey() {
    LsmOptions options = small().mergeOperator(SUM).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(number(1), number(10));
      store.merge(number(1), number(1));
      store.merge(number(2), number(20));
      store.merge(number(2), new byte[3]);
      store.merge(number(2), number(2));
      store.put(number(3), new byte[3]);
      store.merge(number(3), number(3));
      store.delete(number(4));
      store.merge(number(4), new byte[3]);

      store.compact();

      assertThat(store.get(number(1))).isEqualTo(number(11));
      for (int failing = 2; failing <= 4; failing++) {
        byte[] key = number(failing);
        assertThatThrownBy(() -> store.get(key)).isInstanceOf(RuntimeException.class);
      }
      store.put(number(2), number(22));
      store.compact();
      assertThat(store.get(number(2))).isEqualTo(number(22));
    }
  }

  /** Runs an action before each comparison, and does not parse keys that are equal. */
  private record WithShortcut(String name, Runnable action) implements KeyComparator {
    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      action.run();
      return Arrays.equals(a, aOffset, aOffset + aLength, b, bOffset, bOffset + bLength)
          ? 0
          : new ByNumber().compare(a, aOffset, aLength, b, bOffset, bLength);
    }
  }

  /**
   * The unlogged write comes while the synced one is on its way to the log. Fails if the unlogged
   * write is then not flushed.
   */
  @Test
  void syncedWriteDoesNotOutliveAnUnloggedWriteThatOvertookIt() {
    AtomicReference<Runnable> once = new AtomicReference<>(() -> {});
    KeyComparator order = new WithShortcut("shortcut.v1", () -> once.getAndSet(() -> {}).run());
    LsmOptions options = small().comparator(order).mergeOperator(SUM).build();
    WriteOptions unlogged = WriteOptions.ofDefaults().with(Durability.NONE);
    CrashFileSystem after;
    try (LsmStore store = LsmStore.open(directory, options)) {
      once.set(() -> store.write(new WriteBatch().put(number(1), number(10)), unlogged));

      store.write(new WriteBatch().merge(number(1), number(1)), WriteOptions.sync());

      after = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
    }
    try (LsmStore store = LsmStore.open(after.getPath("/db"), options)) {
      assertThat(store.get(number(1))).isEqualTo(number(11));
    }
  }

  /** Fails if the codec's null is taken for the function's null, which would delete the key. */
  @Test
  void updateDoesNotDeleteAKeyWhenTheCodecReturnsNull() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      TypedStore<byte[], byte[]> typed =
          store.typed("t", StorageCodec.bytes(), StorageCodec.of(value -> null, bytes -> bytes));
      store.put(typed.rawKey(number(1)), number(1));

      assertThatThrownBy(() -> typed.update(number(1), value -> value))
          .hasMessage("a codec of view t has returned null");
      assertThat(typed.get(number(1))).isEqualTo(number(1));
    }
  }

  @Test
  void backwardScanDoesNotFoldOperandsThatWereOverwritten() {
    MergeOperator rejecting =
        new MergeOperator() {
          @Override
          public String name() {
            return "rejecting.v1";
          }

          @Override
          public byte[] merge(byte[] key, byte[] older, byte[] newer) {
            throw new IllegalArgumentException("a bad operand");
          }
        };
    LsmOptions options =
        Buffered.options().memoryBytes(1 << 20).reserveBytes(0).mergeOperator(rejecting).build();
    try (LsmStore opened = LsmStore.open(CrashFileSystem.create().getPath("/db"), options)) {
      opened.merge(new byte[] {1}, new byte[] {2});
      opened.put(new byte[] {1}, new byte[] {7});

      try (LsmIterator iterator = opened.iterator()) {
        iterator.seekToLast();
        assertThat(iterator.value()).containsExactly(7);
      }
    }
  }
}

package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LsmOptionsTest {
  @Test
  void dividesItsMemoryByDefault() {
    LsmOptions options = LsmOptions.builder().memoryBytes(64 << 20).build();

    assertThat(options.memTableBytes).isEqualTo(4 << 20);
    assertThat(options.tableBytes).isEqualTo(4 << 20);
    assertThat(options.baseLevelBytes).as("measured").isZero();
  }

  @Test
  void aStoreIsNamedAfterItsDirectoryUnlessItHasAName() {
    Path root = CrashFileSystem.create().getPath("/");
    Path directory = CrashFileSystem.create().getPath("/db");
    try (LsmStore unnamed = LsmStore.open(root);
        LsmStore named = LsmStore.open(directory, LsmOptions.builder().name("birds").build())) {
      assertThat(unnamed.name()).isEqualTo("/");
      assertThat(named.name()).isEqualTo("birds");
    }
  }

  @Test
  void newTablesNeedNotWaitWhileAWholeRunIsMerged() {
    LsmOptionsBuilder tiered = LsmOptions.builder().compactionStyle(CompactionStyle.SIZE_TIERED);

    assertThat(tiered.build().compactionThreads).isBetween(2, 4);
    assertThat(tiered.compactionThreads(1).build().compactionThreads).isEqualTo(1);
  }

  @Test
  void errorMessagesNameTheInvalidOptionAndItsLimit() {
    LsmOptionsBuilder builder = LsmOptions.builder();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.memoryBytes(17))
        .withMessage("memoryBytes=17, must be >= 1048576");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.levelRatio(1))
        .withMessage("levelRatio=1, must be from 2 to 100");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.closeTimeout(Duration.ofMillis(-1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.memoryBytes(1 << 20).memTableBytes(1 << 20).build())
        .withMessageContaining("memTableBytes=1048576");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StallPolicy.maxWait(Duration.ofMillis(-1)));
  }

  @Test
  void rejectsAnUnnamedComparatorOrMergeOperator() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LsmOptions.builder().comparator(new Unnamed()))
        .withMessage("comparator has no name()");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LsmOptions.builder().mergeOperator(new Unnamed()))
        .withMessage("mergeOperator has no name()");
  }

  private static final class Unnamed implements KeyComparator, MergeOperator {
    @Override
    public String name() {
      return "";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      return 0;
    }

    @Override
    public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
      return newer;
    }
  }

  @Test
  void rejectsACustomCodecWithABuiltInId() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LsmOptions.builder().compression(new Numbered(1)))
        .withMessage("id of the codec=1, must be from 64 to 127");
    LsmOptions.builder().compression(new Numbered(64)).compression(Compression.zstd(3)).build();
  }

  private record Numbered(int id) implements CompressionCodec {
    @Override
    public int maxCompressedLength(int length) {
      return length;
    }

    @Override
    public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
      return 0;
    }

    @Override
    public void decompress(
        byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {}
  }

  @Test
  void toStringListsTheMainOptions() {
    assertThat(LsmOptions.builder().memoryBytes(64 << 20).compactionThreads(2).build())
        .hasToString(
            "LsmOptions[memoryBytes=67108864, memTableBytes=4194304, tableBytes=4194304,"
                + " blockBytes=4096, filterBitsPerKey=10, compression=lz4, compactionStyle=LEVELED,"
                + " compactionThreads=2, comparator=ashlar.bytewise.v1, mergeOperator=none, prefixExtractor=none,"
                + " writeOptions=WriteOptions[durability=SYNC, onStall=block],"
                + " recoveryMode=POINT_IN_TIME, readOnly=false]");
  }

  @Test
  void toStringDescribesTheStallPolicy() {
    assertThat(StallPolicy.block()).hasToString("block");
    assertThat(StallPolicy.failFast()).hasToString("failFast");
    assertThat(StallPolicy.maxWait(Duration.ofSeconds(2))).hasToString("maxWait PT2S");
    assertThat(StallPolicy.maxWait(Duration.ofDays(1_000_000))).hasToString("block");
  }

  @Test
  void derivesBoundsFromAPrefix() {
    assertThat(ReadOptions.ofDefaults().prefix(new byte[] {1, -1}).upperBound()).containsExactly(2);
    assertThat(ReadOptions.ofDefaults().prefix(new byte[] {-1, -1}).upperBound()).isNull();
    ReadOptions both = ReadOptions.ofDefaults().from(new byte[] {1, 5}).prefix(new byte[] {1});
    assertThat(both.lowerBound()).containsExactly(1, 5);
    assertThat(both.to(new byte[] {9}).upperBound()).containsExactly(2);
    assertThat(both.to(new byte[] {1, 7}).upperBound()).containsExactly(1, 7);
    assertThat(both.fillCache(false)).isNotEqualTo(both).isEqualTo(both.fillCache(false));
    assertThat(both).hasSameHashCodeAs(both.fillCache(true));
    assertThat(both).hasToString("ReadOptions[from=[1, 5], to=null, prefix=[1], fillCache=true]");
  }
}

package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ChunkSpaceTest {
  private final List<Integer> lengths = new ArrayList<>();
  private final ChunkSpace space =
      new ChunkSpace(4, allocated -> 16, (number, length) -> lengths.add(length));

  @Test
  void addsAChunkWhenTheLastOneIsFull() {
    assertThat(space.used()).isZero();
    assertThat(space.reserve(10)).isEqualTo(0);
    assertThat(space.reserve(6)).isEqualTo(10);
    assertThat(space.reserve(10)).isEqualTo(16);
    assertThat(space.reserve(10)).isEqualTo(32);

    assertThat(lengths).containsExactly(16, 16, 16);
    assertThat(space.used()).isEqualTo(42);
  }

  @Test
  void shortChunksBeginAtOffsetZeroAndGrowForALongRange() {
    ChunkSpace growing = new ChunkSpace(4, allocated -> 4, (number, length) -> lengths.add(length));

    assertThat(growing.reserve(3)).isEqualTo(0);
    assertThat(growing.reserve(1)).isEqualTo(3);
    assertThat(growing.reserve(9)).isEqualTo(16);
    assertThat(growing.reserve(1)).isEqualTo(32);

    assertThat(lengths).containsExactly(4, 9, 4);
    assertThat(growing.used()).isEqualTo(14);
    assertThat(growing.allocated()).isEqualTo(17);
  }

  @Test
  void continuesInASharedChunkAfterADedicatedChunk() {
    assertThat(space.reserve(10)).isEqualTo(0);
    assertThat(space.reserveChunk(1000)).isEqualTo(16);
    assertThat(space.reserve(2)).isEqualTo(10);

    assertThat(lengths).containsExactly(16, 1000);
    assertThat(space.used()).isEqualTo(1012);
  }

  @Test
  void failsWhenAddressesAreExhausted() {
    ChunkSpace small = new ChunkSpace(30, allocated -> 1 << 30, (number, length) -> {});
    for (int i = 0; i < 4; i++) {
      small.reserve(1 << 30);
    }

    assertThatIllegalStateException()
        .isThrownBy(() -> small.reserve(1))
        .withMessageContaining("chunks=4");
    assertThatIllegalStateException().isThrownBy(() -> small.reserveChunk(1));
  }

  /** Fails if {@code addAfter} adds a chunk without looking whether another thread has. */
  @Test
  void concurrentAllocationsNeverOverlap() throws InterruptedException, ExecutionException {
    int threads = 4;
    int ranges = 20_000;
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    List<Future<int[]>> reserved = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int length = 1 + i;
      reserved.add(
          executor.submit(() -> {
            int[] addresses = new int[ranges];
            for (int range = 0; range < ranges; range++) {
              addresses[range] = space.reserve(length);
            }
            return addresses;
          }));
    }

    BitSet taken = new BitSet();
    for (int i = 0; i < threads; i++) {
      for (int address : reserved.get(i).get()) {
        int end = address + 1 + i;
        assertThat(taken.get(address, end).isEmpty()).isTrue();
        assertThat(address >> 4).isEqualTo(end - 1 >> 4);
        taken.set(address, end);
      }
    }
    executor.shutdown();
    assertThat(taken.length()).isLessThanOrEqualTo(16 * lengths.size());
    assertThat(space.used()).isBetween((long) taken.cardinality(), 16L * lengths.size());
  }
}

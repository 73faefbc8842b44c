package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class ChunkPoolTest {
  @Test
  void reusesReturnedChunks() {
    ChunkPool pool = new ChunkPool(1 << 20);
    byte[] bytes = pool.takeBytes();
    long[] words = pool.takeWords();

    pool.give(bytes);
    pool.give(words);

    assertThat(pool.idleBytes()).isEqualTo(2 * ChunkPool.CHUNK_BYTES);
    assertThat(pool.takeBytes()).isSameAs(bytes);
    assertThat(pool.takeWords()).isSameAs(words);
    assertThat(pool.idleBytes()).isZero();
  }

  @Test
  void keepsNoMoreThanItsBound() {
    ChunkPool pool = new ChunkPool(2 * ChunkPool.CHUNK_BYTES - 1);

    pool.give(pool.takeBytes());
    pool.give(pool.takeWords());
    pool.give(new byte[ChunkPool.CHUNK_BYTES]);

    assertThat(pool.idleBytes()).isEqualTo(ChunkPool.CHUNK_BYTES);
  }

  @Test
  void dropsAPooledChunkForEachNewAllocation() {
    ChunkPool pool = new ChunkPool(1 << 20);
    pool.give(new long[ChunkPool.CHUNK_BYTES / Long.BYTES]);
    pool.give(new long[ChunkPool.CHUNK_BYTES / Long.BYTES]);

    pool.takeBytes();
    assertThat(pool.idleBytes()).isEqualTo(ChunkPool.CHUNK_BYTES);

    pool.takeBytes();
    assertThat(pool.idleBytes()).isZero();
  }

  @Test
  void rejectsANegativeBound() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ChunkPool(-1))
        .withMessageContaining("maximumIdleBytes=-1");
  }
}

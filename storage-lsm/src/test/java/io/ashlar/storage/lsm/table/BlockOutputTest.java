package io.ashlar.storage.lsm.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.file.AppendableFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockOutputTest {
  private static final int BLOCK_BYTES = 1_000;

  @TempDir Path directory;

  /** Writes a block of equal bytes, of which the codec can compress only zeros. */
  private static boolean compresses(BlockOutput out, int content) {
    ByteSink block = new ByteSink(BLOCK_BYTES);
    block.reserve(BLOCK_BYTES);
    Arrays.fill(block.array(), (byte) content);
    block.advance(BLOCK_BYTES);
    return out.write(TableLayout.DATA, block, new ZeroTailCodec()) < BLOCK_BYTES;
  }

  /** Returns for each of ten compressible blocks whether it is compressed. */
  private List<Boolean> afterIncompressibleBlocks(int count) {
    try (AppendableFile file = AppendableFile.create(directory.resolve("table"))) {
      BlockOutput out = new BlockOutput(file, 1, new ByteSink(BLOCK_BYTES));
      for (int i = 0; i < count; i++) {
        compresses(out, 1);
      }
      return Stream.generate(() -> compresses(out, 0)).limit(10).toList();
    }
  }

  @Test
  void fewIncompressibleBlocksDoNotInterruptCompression() {
    assertThat(afterIncompressibleBlocks(BlockOutput.SAMPLING - 1)).containsOnly(true);
  }

  @Test
  void compressionResumesAtTheNextSampleAfterManyIncompressibleBlocks() {
    assertThat(afterIncompressibleBlocks(10 * BlockOutput.SAMPLING - 2))
        .containsExactly(false, false, true, true, true, true, true, true, true, true);
  }
}

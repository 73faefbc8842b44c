package io.ashlar.storage.lsm.memtable;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SortedBatchTest {
  private final byte[] source = "b1a2b3".getBytes(US_ASCII);
  private final SortedBatch.Builder builder =
      SortedBatch.builder(KeyComparator.bytewise(), source, 0, source.length);

  @Test
  void readsAsAMemTableOfTheSameEntriesDoes() {
    for (int i = 0; i < 3; i++) {
      builder.add(Trailer.of(i + 1, Trailer.PUT), 2 * i, 1, 2 * i + 1, 1);
    }
    SortedBatch batch = builder.build();

    assertThat(Texts.forwards(batch)).containsExactly("a@2=2", "b@3=3", "b@1=1");
    assertThat(Texts.backwards(batch)).containsExactly("b@1=1", "b@3=3", "a@2=2");
    assertThat(Texts.get(batch, "b", 2)).isEqualTo("1");
    assertThat(Texts.get(batch, "c", 2)).isNull();
    assertThat(batch.bytes()).isBetween((long) source.length, 200L);
  }

  @Test
  void aCallerMutatingTheBatchAfterwardsChangesNothing() {
    builder.add(Trailer.of(1, Trailer.PUT), 0, 1, 1, 1);
    Arrays.fill(source, (byte) 'x');

    assertThat(Texts.forwards(builder.build())).containsExactly("b@1=1");
  }

  @Test
  void canHoldRangeTombstonesAlone() {
    RangeTombstone tombstone = new RangeTombstone(new byte[] {1}, new byte[] {2}, 1);
    SortedBatch batch = builder.deleteRange(tombstone).build();

    assertThat(batch.rangeTombstones()).containsExactly(tombstone);
    assertThat(batch.isEmpty()).isFalse();
    assertThat(batch.entries()).isZero();
  }

  @Test
  void needsNoReferenceCounting() {
    SortedBatch batch = builder.build();
    assertThat(batch.isEmpty()).isTrue();

    batch.retire();

    assertThat(batch.acquire()).isTrue();
    batch.release();
  }
}

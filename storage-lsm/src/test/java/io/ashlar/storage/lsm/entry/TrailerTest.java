package io.ashlar.storage.lsm.entry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrailerTest {
  @Test
  void holdsSequenceNumberAndKind() {
    long trailer = Trailer.of(Trailer.MAX_SEQUENCE, Trailer.MERGE);

    assertThat(Trailer.sequence(trailer)).isEqualTo(Trailer.MAX_SEQUENCE);
    assertThat(Trailer.kind(trailer)).isEqualTo(Trailer.MERGE);
  }

  @Test
  void seekTrailerSortsBetweenInvisibleAndVisibleVersions() {
    long seek = Trailer.seek(7);

    assertThat(Long.compareUnsigned(seek, Trailer.of(7, Trailer.DELETE_RANGE))).isPositive();
    assertThat(Long.compareUnsigned(seek, Trailer.of(8, Trailer.DELETE))).isNegative();
  }

  @Test
  void foundEntryReleasesItsValue() {
    FoundEntry found = new FoundEntry();
    found.set(Trailer.of(1, Trailer.PUT), new byte[] {1, 2, 3}, 1, 2);
    assertThat(found.length()).isEqualTo(2);

    found.clear();

    assertThat(found.length()).isZero();
    assertThat(found.value()).isEmpty();
  }
}

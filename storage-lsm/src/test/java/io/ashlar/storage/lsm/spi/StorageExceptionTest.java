package io.ashlar.storage.lsm.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import org.junit.jupiter.api.Test;

class StorageExceptionTest {
  @Test
  void isTheRootOfErrorsThatAreNotTheCallersFault() {
    CorruptionException corruption =
        new CorruptionException("000012.sst, block 7: checksum differs");

    assertThat(corruption).isInstanceOf(StorageException.class).hasNoCause();
    assertThat(new CorruptionException("000012.sst is corrupted", corruption)).hasCause(corruption);
    assertThat(new StorageException("cannot read 000012.sst", corruption)).hasCause(corruption);
  }
}

package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A helper method that read the store by itself got a snapshot that was never validated, so
 * concurrent updates were lost.
 */
class NestedReadTest {
  @Test
  void updateCannotOpenASecondSnapshot(@TempDir Path directory) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> store.useTransaction(tx -> store.read(Snapshot::treeNames)))
          .withMessageContaining("use the transaction that was passed in");
      assertThatIllegalStateException()
          .isThrownBy(() -> store.useTransaction(tx -> store.snapshot().close()));
    }
  }
}
